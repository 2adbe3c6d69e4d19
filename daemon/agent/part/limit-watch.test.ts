import { afterEach, expect, it, vi } from "vitest";
import { nodeId } from "../../../model/ids.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { assignedEntry, cleanUp, RUNS } from "../testing/agent.fixture.ts";
import { exitsOf, nodeWith, pass } from "../testing/part.fixture.ts";
import { LimitWatch } from "./limit-watch.ts";

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  await cleanUp();
});

async function outOfMemory() {
  const node = await nodeWith({ program: () => RUNS });
  vi.spyOn(node.executor, "limitsReached").mockReturnValue(["out of memory"]);
  const watch = new LimitWatch(node.context, node.part.handle, node.part.entry);
  return { node, watch, warn: vi.spyOn(node.context.storage, "warn") };
}

it("warns once of a limit while the job runs", async () => {
  const { watch, warn } = await outOfMemory();
  vi.useFakeTimers();
  watch.begin(new AbortController().signal);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(warn).toHaveBeenCalledExactlyOnceWith(
    expect.anything(),
    "limitReached",
    expect.stringContaining("out of memory"),
  );
});

it("warns before the part reports its stop", async () => {
  const { node, warn } = await outOfMemory();
  const saidBefore: string[] = [];
  warn.mockImplementation(async () => void saidBefore.push(...node.said));
  await node.part.start();
  await node.part.stop(0);
  expect(saidBefore).toEqual(["prepared"]);
});

const OOM = "out of memory: the job's limit is 32 MiB per node";
const ITEMS = {
  content: { id: "a".repeat(64), bytes: 1, nodes: [nodeId("n1")] },
  count: 1,
  batch: 1,
  maxFailures: 0,
  prefix: "",
};

it.each<[string, string, Partial<JobSpec>, number, boolean]>([
  ["an OOM kill", OOM, {}, 10, true],
  ["the limit of processes", "no more processes could be started", {}, 10, false],
  ["an allowed OOM kill", OOM, { limits: { allowOomKills: true } }, 10, false],
  ["an OOM kill in a map", OOM, { items: ITEMS }, 10, false],
  ["an OOM kill in an attempt of a frozen format", OOM, {}, 9, false],
])("after %s, a command that succeeds gets a failure or a warning", async (_, limit, own, format, fails) => {
  const { spec, attempt } = await assignedEntry();
  const node = await nodeWith({
    entry: { spec: { ...spec, ...own }, attempt: { ...attempt, format } },
    program: () => ({ runsForMs: 1_000, code: 0, onTerm: "end" }),
  });
  vi.spyOn(node.executor, "limitsReached").mockReturnValue([limit]);
  const warn = vi.spyOn(node.context.storage, "warn");
  await node.part.start();
  await pass(node, 1_000);
  await exitsOf(node);
  await node.part.stop(0);

  const failures = node.part.entry.exits.filter(({ code }) => code !== 0);
  expect(failures).toMatchObject(
    fails ? [{ code: 137, endedBy: "itself", reason: expect.stringContaining(OOM) }] : [],
  );
  expect(warn).toHaveBeenCalledTimes(fails ? 0 : 1);
});

it("warns of an OOM kill beside a stopped server, whose job may only be preempted", async () => {
  const { watch, warn } = await outOfMemory();
  watch.look();
  const stopped = { command: "worker", code: 143, endedBy: "stopped", reason: null } as const;
  await watch.report([
    stopped,
    { command: "subprocess", code: 137, endedBy: "itself", reason: "out of memory" },
  ]);
  expect(warn).toHaveBeenCalledOnce();
});

it("does not repeat the reason of a failure", async () => {
  const { watch, warn } = await outOfMemory();
  watch.look();
  await watch.report([{ command: "task-0", code: 137, endedBy: "itself", reason: "out of memory" }]);
  expect(warn).not.toHaveBeenCalled();
});

it("an OOM kill fails a node whose task is stopped at the end, such as a worker of Ray", async () => {
  const { spec, attempt } = await assignedEntry();
  const node = await nodeWith({ entry: { spec, attempt: { ...attempt, format: 10 } }, program: () => RUNS });
  vi.spyOn(node.executor, "limitsReached").mockReturnValue([OOM]);
  const watch = new LimitWatch(node.context, node.part.handle, node.part.entry);
  watch.look();
  const exits = [{ command: "task-1", code: 143, endedBy: "stopped", reason: null }] as const;
  expect(watch.withOomKill(exits, () => true).at(-1)).toMatchObject({ code: 137, endedBy: "itself" });
  expect(watch.withOomKill(exits, () => false)).toEqual(exits);
});
