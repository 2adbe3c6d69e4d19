import { afterEach, expect, it, vi } from "vitest";
import { cleanUp, RUNS } from "../testing/agent.fixture.ts";
import { nodeWith } from "../testing/part.fixture.ts";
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

it("does not repeat the reason of a failure", async () => {
  const { watch, warn } = await outOfMemory();
  watch.look();
  await watch.report([{ command: "task-0", code: 137, endedBy: "itself", reason: "out of memory" }]);
  expect(warn).not.toHaveBeenCalled();
});
