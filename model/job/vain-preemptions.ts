import type { JobRecord } from "./job.ts";

/** The attempts of a job, array or sweep for which other jobs were stopped, and that then failed to start. */
export interface VainPreemptions {
  readonly count: number;
  /** Those that a node has refused for space, and that are not in `count`. */
  readonly forSpace: number;
  /** When the newest ended, in Unix ms. */
  readonly at: number;
}

/** The back-off after the second such attempt. It grows by `factor` with each further one. */
export const PREEMPTION_BACKOFF = { firstMs: 5 * 60_000, factor: 4, maxMs: 12 * 3_600_000 } as const;
/** After so long without such an attempt, the count begins anew. */
export const COUNTED_MS = 24 * 3_600_000;

/** The job avoids such a node afterwards, so the next may well take it. */
export const FOR_SPACE_MAX = 2;

/** Tasks that fail side by side count once. Instants are Unix ms. */
export function countVainPreemption(
  before: VainPreemptions | undefined,
  {
    placedAt,
    at,
    isOfSpace,
  }: { readonly placedAt: number; readonly at: number; readonly isOfSpace: boolean },
): VainPreemptions {
  const isRecent = before !== undefined && placedAt - before.at <= COUNTED_MS;
  const { count = 0, forSpace = 0 } = isRecent ? before : {};
  const more = isRecent && placedAt < before.at ? 0 : 1;
  return isOfSpace && forSpace + more <= FOR_SPACE_MAX
    ? { count, forSpace: forSpace + more, at }
    : { count: Math.max(1, count + more), forSpace, at };
}

/** Such a job is no short job any more. */
export function hasMissedStart({ vainPreemptions }: Pick<JobRecord, "vainPreemptions">): boolean {
  return (vainPreemptions?.count ?? 0) > 0;
}

/** Until when (Unix ms) the job neither preempts nor gets a reservation; null if it may at `now`. */
export function preemptionBackoffUntil(
  { vainPreemptions }: Pick<JobRecord, "vainPreemptions">,
  now: number,
): number | null {
  const { count = 0, at = 0 } = vainPreemptions ?? {};
  const { firstMs, factor, maxMs } = PREEMPTION_BACKOFF;
  const until = at + Math.min(firstMs * factor ** (count - 2), maxMs);
  // An end that is further away comes from a clock that was set back.
  return count > 1 && now < until && until <= now + maxMs ? until : null;
}
