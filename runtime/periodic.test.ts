import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { every } from "./periodic.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("skips ticks during a run, goes on after a failure, and stops", async () => {
  const first = Promise.withResolvers<void>();
  const [task, onError] = [vi.fn().mockReturnValueOnce(first.promise), vi.fn()];
  const stop = every(10, task, { onError });
  await vi.advanceTimersByTimeAsync(50);
  expect(task).toHaveBeenCalledTimes(1);
  first.reject("failed");
  await vi.advanceTimersByTimeAsync(20);
  stop();
  await vi.advanceTimersByTimeAsync(50);
  expect(task).toHaveBeenCalledTimes(3);
  expect(onError.mock.calls).toEqual([["failed"]]);
});

it("obeys a signal that aborts before or after its start", async () => {
  const [task, controller] = [vi.fn(), new AbortController()];
  const options = { onError: vi.fn(), signal: controller.signal };
  every(10, task, options);
  controller.abort();
  every(10, task, options);
  await vi.advanceTimersByTimeAsync(50);
  expect(task).not.toHaveBeenCalled();
});
