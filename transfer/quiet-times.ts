/** A save is over when its directory has not changed for this long. */
export const QUIET_MS = 3_000;
/** Large saves pause for longer, for example between shards. */
export const QUIET_MS_PER_GB = 1_000;
export const QUIET_MS_MAX = 15_000;
/** A job that saves every few seconds is never quiet for long. After `BUSY_MS`, a shorter pause will do. */
export const SHORT_QUIET_MS = 1_000;
export const BUSY_MS = 10_000;

export function quietMsAfter(savedBytes: number): number {
  if (savedBytes < 1e9) return QUIET_MS;
  return Math.min(QUIET_MS_MAX, QUIET_MS + (savedBytes / 1e9) * QUIET_MS_PER_GB);
}
