import { afterEach, expect, it, vi } from "vitest";
import type { JobSpec } from "../../../model/job/job.ts";
import type { Executor } from "../../executor/executor.ts";
import { assignedEntry, cleanUp, temporaryFolder } from "../testing/agent.fixture.ts";
import { GangStop } from "./gang-stop.ts";

afterEach(cleanUp);

async function stopOf(nodes: number, more: Partial<JobSpec> = {}) {
  const handle = { id: "12.1", dir: temporaryFolder(), token: "0123456789abcdef" };
  const { attempt, spec } = await assignedEntry();
  const parts = Array.from({ length: nodes }, () => attempt.parts[0]!);
  const saving = new Set(["task-0", "rsh-1"]);
  const holds: boolean[] = [];
  const executor = {
    holdStop: (_: unknown, isHeld: boolean) => holds.push(isHeld),
    haveSaversEnded: (_: unknown, name: string) => !saving.has(name),
  } as unknown as Executor;
  const context = { executor, onActivity: vi.fn<() => void>(), log: () => undefined };
  const entry = { attempt: { ...attempt, parts }, spec: { ...spec, ...more } };
  const commands = { ofJob: () => ["task-0", "rsh-1"], watching: new AbortController().signal };
  const stop = new GangStop(context, entry, handle, commands);
  return { stop, saving, holds, context };
}

it("a node tells the leader when its savers have ended, and holds the rest until those of all nodes have", async () => {
  const { stop, saving, holds, context } = await stopOf(2);
  await stop.begin(false);
  expect([holds, stop.haveSaversEnded]).toEqual([[true], false]);
  saving.clear();
  await expect.poll(() => context.onActivity).toHaveBeenCalled();
  expect([holds, stop.haveSaversEnded]).toEqual([[true], true]);
  await stop.begin(true);
  expect(holds).toEqual([true, false]);
});

it("a job on one node needs no word from the leader", async () => {
  const { stop, saving, holds } = await stopOf(1);
  await stop.begin(false);
  saving.clear();
  await expect.poll(() => holds).toEqual([true, false]);
});

it("a component on one node tells the leader too, because its job's servers wait for it", async () => {
  const { stop, saving, holds } = await stopOf(1, { component: { name: "train" } });
  await stop.begin(false);
  saving.clear();
  await expect.poll(() => [holds, stop.haveSaversEnded]).toEqual([[true, false], true]);
});
