import type { Suite } from "./suite.ts";

export type Queued = Pick<Suite, "cores" | "limitMinutes"> & {
  /** Of the units in one lane, at most `width` run at a time. */
  readonly lane?: { readonly name: string; readonly width: number } | undefined;
};

interface QueueLimits {
  readonly cores: number;
  /** No unit begins whose limit is longer. */
  readonly minutesLeft: () => number;
}

/** Runs units side by side, always the first that fits. Returns those for which no time was left. */
export async function runQueue<S extends Queued>(
  units: readonly S[],
  { cores, minutesLeft }: QueueLimits,
  run: (unit: S) => Promise<void>,
): Promise<readonly S[]> {
  const waiting = new Set(units);
  const running = new Map<S, Promise<void>>();
  const fits = (unit: S): boolean =>
    running.size === 0 ||
    [unit, ...running.keys()].reduce((sum, one) => sum + (one.cores ?? Infinity), 0) <= cores;
  const isLaneFull = ({ lane }: S): boolean =>
    lane !== undefined &&
    [...running.keys()].filter((one) => one.lane?.name === lane.name).length >= lane.width;
  for (;;) {
    for (const unit of waiting) {
      if (unit.limitMinutes > minutesLeft() || !fits(unit) || isLaneFull(unit)) continue;
      waiting.delete(unit);
      running.set(
        unit,
        run(unit).finally(() => running.delete(unit)),
      );
    }
    if (running.size === 0) return [...waiting];
    await Promise.race(running.values());
  }
}
