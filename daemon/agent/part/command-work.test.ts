import { spawn } from "node:child_process";
import { open } from "node:fs/promises";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { makeFileTree } from "../../../runtime/file-tree.fixture.ts";
import { watchOutput, watchWork } from "./command-work.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.for([
  ["one byte of output", async () => ({ outputBytes: 1, cpuMs: 0 })],
  ["the least CPU time", async () => ({ outputBytes: 0, cpuMs: 0.1 })],
  ["a failed measurement", () => Promise.reject(new Error("the disk hangs"))],
] as const)("idle time begins anew after %s", async ([, next]) => {
  const measure = vi.fn<Parameters<typeof watchWork>[0]>(async () => ({ outputBytes: 0, cpuMs: 0 }));
  const watch = watchWork(measure);
  await vi.advanceTimersByTimeAsync(62_000);
  expect(watch.idleMs()).toBe(60_000);
  measure.mockImplementation(next);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(watch.idleMs()).toBe(0);
});

it("a command that has ended is not idle", async () => {
  const watch = watchWork(async () => ({ outputBytes: 0, cpuMs: 0 }));
  await vi.advanceTimersByTimeAsync(60_000);
  watch.stop();
  expect(watch.idleMs()).toBe(0);
});

it.each(["w", "a"])("a rank that logs to a file in mode %s is not silent", async (mode) => {
  await using log = await open(`${makeFileTree({}).root}/train.log`, mode);
  using rank = spawn("cat", { stdio: ["pipe", log.fd, "ignore"] });
  const watch = watchOutput(
    new AbortController().signal,
    new Set(),
    () => null,
    () => [rank.pid!],
  );
  await vi.advanceTimersByTimeAsync(60_000);
  expect(watch.idleMs()).toBeGreaterThan(30_000);
  // Both processes share the file's offset.
  await log.write("step 1");
  await vi.advanceTimersByTimeAsync(20_000);
  expect(watch.idleMs()).toBeLessThan(20_000);
});
