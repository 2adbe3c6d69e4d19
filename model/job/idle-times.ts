import type { Attempt, IdleTimes } from "./job.ts";
import { totalPausedMs } from "./time-limits.ts";

/** Shorter times are left out, so that the record of a plain attempt does not grow. */
const IDLE_MS_MIN = 500;

export function isWorthReporting(idleMs: number): boolean {
  return idleMs >= IDLE_MS_MIN;
}

/**
 * Why the attempt's GPUs have been idle up to `at` (Unix ms). Empty if they hardly were.
 *
 * @param startedAt null if its ranks have not started
 */
export function idleTimesOf(
  attempt: Attempt,
  startedAt: number | null,
  at: number,
): { readonly idle?: IdleTimes } {
  const beforeStartMs = (startedAt ?? at) - attempt.placedAt;
  // The slowest fetch and the slowest restore may be on different nodes.
  const restoreMs = Math.min(attempt.restoreMs ?? 0, beforeStartMs);
  const fetchMs = Math.min(attempt.fetchMs ?? 0, beforeStartMs - restoreMs);
  const times = {
    fetchMs,
    restoreMs,
    preparationMs: beforeStartMs - restoreMs - fetchMs,
    pausedMs: startedAt === null ? 0 : totalPausedMs(attempt, at),
    copyMs: attempt.copyMs ?? 0,
  };
  const long = Object.entries(times).filter(([, ms]) => ms >= IDLE_MS_MIN);
  return long.length === 0 ? {} : { idle: Object.fromEntries(long) };
}
