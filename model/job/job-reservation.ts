import type { JobRecord, JobState, ReservedPart } from "./job.ts";
import type { JobAttempt } from "./preemption.ts";
import { isReturning } from "./short-job.ts";

/** The capacity that is kept for a queued job, with one part for each of its nodes. */
export type JobReservation = ImmediateReservation | FutureReservation | ReturnReservation;

/** The jobs in its way have been told to leave. No other job may use it. */
interface ImmediateReservation {
  readonly kind: "immediate";
  readonly parts: readonly ReservedPart[];
  /** It lies on the future reservations of these jobs, which may preempt its job later. Absent for none. */
  readonly backfills?: readonly JobAttempt[];
}

/** The jobs in its way run on. Meanwhile, others may backfill it. */
export interface FutureReservation {
  readonly kind: "future";
  readonly parts: readonly ReservedPart[];
  /** When it should be free, in Unix ms. */
  readonly freeAt: number;
}

/** The nodes that its job has left for a short job, which should end by `freeAt`. Only short jobs backfill it. */
export interface ReturnReservation extends Omit<FutureReservation, "kind"> {
  readonly kind: "return";
}

/** Decodes the stored fields. Null for a job without a reservation. */
export function findReservation(job: JobRecord): JobReservation | null {
  const { state, preempted } = job;
  if (state.kind !== "queued" || state.room === undefined) return null;
  const { room: parts, roomFreeAt: freeAt, backfills } = state;
  if (freeAt === undefined) return { kind: "immediate", parts, ...(backfills && { backfills }) };
  // A return is never renewed, so any later reservation has another time.
  const isReturn = isReturning(job) && freeAt === preempted?.returnsAt;
  return { kind: isReturn ? "return" : "future", parts, freeAt };
}

/** Whether an attempt is stopped so that the job can start: that of a victim, or its own, to move up. */
export function isOwedStart(job: JobRecord): boolean {
  const { state, history } = job;
  if (state.kind !== "queued" && state.kind !== "terminating") return false;
  const outcome = state.kind === "queued" ? history.at(-1)?.outcome : state.outcome;
  const movesUp = outcome?.kind === "retry" && outcome.cause.kind === "move" && outcome.cause.up === true;
  return movesUp || findReservation(job)?.kind === "immediate";
}

type Queued = Extract<JobState, { kind: "queued" }>;

export function dropReservation(state: Queued): Queued {
  const { room: _, roomFreeAt: __, backfills: ___, ...others } = state;
  return others;
}
