import { statSync, utimesSync } from "node:fs";

/** A tick takes up to 10 ms. They go to the longest gaps, which lie between saves, and to the newest entries. */
const TICKS_MAX = { longest: 200, newest: 50 };
const TICK_MS_MAX = 20;

/**
 * No call sets the times of birth and of status change, but programs choose their newest save by them. This yields entries in the
 * order of such a time, and lets the clock of the folder's file system tick between them.
 */
export function* replayInOrder<E>(
  folder: string,
  entries: readonly E[],
  time: (entry: E) => number,
): Generator<E, void> {
  const sorted = entries.toSorted((a, b) => time(a) - time(b));
  const gapBefore = (nth: number): number => time(sorted[nth] as E) - time(sorted[Math.max(0, nth - 1)] as E);
  const gaps = [...sorted.keys()].filter((nth) => gapBefore(nth) > 0);
  const longest = gaps.toSorted((a, b) => gapBefore(b) - gapBefore(a)).slice(0, TICKS_MAX.longest);
  const afterTick = new Set([...longest, ...gaps.slice(-TICKS_MAX.newest)].map((nth) => sorted[nth]));
  const readClock = (): number => {
    utimesSync(folder, new Date(), new Date());
    return statSync(folder).ctimeMs;
  };
  for (const entry of sorted) {
    if (afterTick.has(entry)) {
      const [before, until] = [readClock(), performance.now() + TICK_MS_MAX];
      while (readClock() === before && performance.now() < until);
    }
    yield entry;
  }
}
