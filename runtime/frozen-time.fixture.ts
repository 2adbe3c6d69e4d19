import { onTestFinished, vi } from "vitest";

const {
  setTimeout: setRealTimeout,
  setInterval: setRealInterval,
  clearInterval: clearRealInterval,
} = globalThis;
const STEP_MS = 10;

/**
 * Stops timers and clocks until the result is disposed of, while sockets and processes go on. So no timeout expires on a slow
 * machine, until the test calls `vi.advanceTimersByTime`.
 */
export function freezeTime(): Disposable {
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"],
    shouldClearNativeTimers: true,
  });
  // A test that hangs disposes of nothing.
  onTestFinished(() => void vi.useRealTimers());
  return { [Symbol.dispose]: () => void vi.useRealTimers() };
}

/** Lets frozen time pass until the work has ended. */
export async function advanceUntil<T>(work: Promise<T>): Promise<T> {
  const steps = setRealInterval(() => vi.advanceTimersByTime(STEP_MS), STEP_MS);
  try {
    return await work;
  } finally {
    clearRealInterval(steps);
  }
}

/** Waits for a condition. Unlike `vi.waitFor`, it lets no frozen time pass. */
export async function untilFrozen(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setRealTimeout(resolve, STEP_MS));
}
