import { vi } from "vitest";

const { setInterval: setRealInterval, clearInterval: clearRealInterval } = globalThis;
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
