import type { Suite } from "./suite.ts";

type Queued = Pick<Suite, "cores" | "limitMinutes">;

interface QueueLimits {
  readonly cores: number;
  /** No suite begins whose limit is longer. */
  readonly minutesLeft: () => number;
}

/** Runs suites side by side, always the first that fits. Returns those for which no time was left. */
export async function runQueue<S extends Queued>(
  suites: readonly S[],
  { cores, minutesLeft }: QueueLimits,
  run: (suite: S) => Promise<void>,
): Promise<readonly S[]> {
  const waiting = new Set(suites);
  const running = new Map<S, Promise<void>>();
  const fits = (suite: S): boolean =>
    running.size === 0 ||
    [suite, ...running.keys()].reduce((sum, one) => sum + (one.cores ?? Infinity), 0) <= cores;
  for (;;) {
    for (const suite of waiting) {
      if (suite.limitMinutes > minutesLeft() || !fits(suite)) continue;
      waiting.delete(suite);
      running.set(
        suite,
        run(suite).finally(() => running.delete(suite)),
      );
    }
    if (running.size === 0) return [...waiting];
    await Promise.race(running.values());
  }
}
