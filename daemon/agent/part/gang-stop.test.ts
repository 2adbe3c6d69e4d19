import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { FORMAT } from "../../../model/format.ts";
import type { Executor } from "../../executor/executor.ts";
import { assignedEntry, cleanUp, jobSpec, temporaryFolder } from "../testing/agent.fixture.ts";
import { GangStop } from "./gang-stop.ts";

afterEach(cleanUp);

async function stopOf(nodes: number, format: number) {
  const handle = { id: "12.1", dir: temporaryFolder(), token: "0123456789abcdef" };
  const toolkit = { kind: "customMpi", commandLine: "train", processCount: 2 } as const;
  const { attempt } = await assignedEntry();
  const parts = Array.from({ length: nodes }, () => attempt.parts[0]!);
  const saving = new Set(["task-0", "rsh-1"]);
  const holds: boolean[] = [];
  const executor = {
    holdStop: (_: unknown, isHeld: boolean) => holds.push(isHeld),
    haveSaversEnded: (_: unknown, name: string) => !saving.has(name),
  } as unknown as Executor;
  const context = { executor, onActivity: vi.fn<() => void>(), log: () => undefined };
  const entry = { spec: { ...jobSpec(1, 2), toolkit }, attempt: { ...attempt, parts, format } };
  const commands = { ofJob: () => ["task-0", "rsh-1"], watching: new AbortController().signal };
  const stop = new GangStop(context, entry, { handle, owner: null }, commands);
  return { stop, saving, holds, context, ranks: join(handle.dir, "ranks") };
}

it("a node tells the leader when its savers have ended, and holds the rest until those of all nodes have", async () => {
  const { stop, saving, holds, context } = await stopOf(2, FORMAT);
  await stop.begin(false);
  expect([holds, stop.haveSaversEnded]).toEqual([[true], false]);
  saving.clear();
  await expect.poll(() => context.onActivity).toHaveBeenCalled();
  expect([holds, stop.haveSaversEnded]).toEqual([[true], true]);
  await stop.begin(true);
  expect(holds).toEqual([true, false]);
});

it("a job on one node needs no word from the leader", async () => {
  const { stop, saving, holds } = await stopOf(1, FORMAT);
  await stop.begin(false);
  saving.clear();
  await expect.poll(() => holds).toEqual([true, false]);
});

it("before format 9, the ranks of MPI wait by themselves", async () => {
  const { stop, holds, ranks } = await stopOf(2, 8);
  writeFileSync(ranks, "begun\nbegun\n");
  await stop.begin(false);
  expect(stop.haveSaversEnded).toBe(false);
  appendFileSync(ranks, "ended\nended\n");
  await expect.poll(() => stop.haveSaversEnded).toBe(true);
  for (const isOver of [false, true]) await stop.begin(isOver);
  expect(readFileSync(ranks, "utf8")).toBe("begun\nbegun\ntold\nended\nended\nover\n");
  expect(holds).toEqual([]);
});
