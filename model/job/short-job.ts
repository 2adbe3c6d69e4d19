import type { JobRecord } from "./job.ts";

/** A job of at most this length may preempt for its own run time alone: its victims then return to their nodes. */
export const SHORT_MS_MAX = 3_600_000;

export function hasShortLimit({ spec }: Pick<JobRecord, "spec">): boolean {
  return (spec.maxRunSeconds ?? Infinity) * 1_000 <= SHORT_MS_MAX;
}

/** Whether a short job has preempted the job's newest attempt. */
export function isReturning({ preempted, attempts }: JobRecord): boolean {
  return preempted?.returnsAt !== undefined && preempted.attempt === attempts;
}

/** When (Unix ms) the victim gets its GPUs back from this short job; undefined if that has not preempted it. */
export function findReturnTime(victim: JobRecord, { id }: Pick<JobRecord, "id">): number | undefined {
  return isReturning(victim) && victim.preempted?.by === id ? victim.preempted.returnsAt : undefined;
}
