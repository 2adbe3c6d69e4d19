import type { JobId } from "../ids.ts";
import { priorityPoints, type JobRecord, type JobSummary } from "../job/job.ts";

/**
 * What a point of priority is worth in ms of waiting. A job that has waited a week longer goes before one whose
 * priority is a step higher, so no job waits for ever. All jobs age at the same rate, so the order of two jobs never
 * changes.
 */
const WAIT_PER_POINT_MS = 604_800;

/** What a step of priority, as from normal to high, is worth in ms of waiting: a week. */
export const STEP_MS = 1_000 * WAIT_PER_POINT_MS;

/**
 * The time by which the queue is ordered (Unix ms): when the job was queued, less the time that its priority is
 * worth. The earliest goes first.
 */
export function standsSince({ queuedFrom, spec }: JobSummary): number {
  return queuedFrom - priorityPoints(spec.priority) * WAIT_PER_POINT_MS;
}

export interface QueuePosition {
  readonly id: JobId;
  /** See `standsSince`. */
  readonly standsSince: number;
}

/** @param lagMs the job's penalty */
export function queuePositionOf(job: JobRecord, lagMs = 0): QueuePosition {
  return { id: job.id, standsSince: standsSince(job) + lagMs };
}

/** The lowest priority, in points, with which the job would go before the other one. */
export function pointsToPass(job: JobRecord, other: QueuePosition, lagMs = 0): number {
  const points = (job.queuedFrom + lagMs - other.standsSince) / WAIT_PER_POINT_MS;
  const goesFirst = job.id < other.id;
  return goesFirst ? Math.ceil(points) : Math.floor(points) + 1;
}
