import { durationSeconds } from "../text/duration.ts";
import { NOTICE_MS, type Attempt, type JobRecord, type JobSpec, type Outcome } from "./job.ts";
import { isInLastAttempt } from "./no-requeue.ts";

/**
 * Until when the job's attempt may run (Unix ms); null without a limit, or without an attempt that could reach it. A pause
 * does not count against the time limit.
 */
export function runsUntil({
  state,
  spec: { maxRunSeconds = Infinity, deadline = Infinity },
}: JobRecord): number | null {
  if (state.kind !== "starting" && state.kind !== "running") return null;
  const { pausedAt, pausedMs = 0 } = state.attempt.absences ?? {};
  const isCounting = state.kind === "running" && pausedAt === undefined;
  const limit = isCounting ? state.startedAt + pausedMs + maxRunSeconds * 1_000 : Infinity;
  const until = Math.min(limit, deadline);
  return until === Infinity ? null : until;
}

/** How long the attempt has been paused in all, until `now` (Unix ms). */
export function totalPausedMs({ absences }: Attempt, now: number): number {
  const { pausedAt = now, pausedMs = 0 } = absences ?? {};
  return pausedMs + now - pausedAt;
}

/** The exit code of a job that ran for too long. `timeout` uses the same code. */
export const OVERDUE_EXIT_CODE = 124;

/** Time for SIGKILL, and for the nodes to report that nothing of the job is left. */
export const LAST_WORD_MS = 1_000;

/** The grace period, from SIGTERM to SIGKILL, of a job's processes, if nothing has failed. */
export function stopGraceMs({ stopGrace }: Pick<JobSpec, "stopGrace">): number {
  return stopGrace === undefined ? NOTICE_MS : (durationSeconds(stopGrace) ?? 0) * 1_000;
}

/** Whether the attempt ends without a failure, and so may save its work. */
export function savesItsWork(outcome: Outcome): boolean {
  if (outcome.kind !== "retry") return outcome.kind === "cancel";
  return ["preemption", "move", "requeue"].includes(outcome.cause.kind);
}

export const STOP_GRACE_SECONDS_MAX = 600;

/** The longest time from `stopsAt` to `runsUntil`. */
export const STOP_LEAD_MS_MAX = STOP_GRACE_SECONDS_MAX * 1_000 + LAST_WORD_MS;

/**
 * When the job's attempt is told to stop (Unix ms). That is when its run time is over, or so long before its deadline
 * that it can save its work by then. At most half of the time from placement to deadline is for saving. Null as in
 * `runsUntil`.
 */
export function stopsAt(job: JobRecord): number | null {
  const until = runsUntil(job);
  const { deadline } = job.spec;
  if (until === null || deadline === undefined || !("attempt" in job.state)) return until;
  const halfMs = Math.ceil((deadline - job.state.attempt.placedAt) / 2);
  return Math.min(until, deadline - Math.min(stopGraceMs(job.spec) + LAST_WORD_MS, halfMs));
}

/**
 * From when on the job's attempt may end for one by an earlier alternative that fits (Unix ms). Null if the job
 * stays. A job with a deadline stays, because it could be late if it began again.
 */
export function movesUpFrom(job: JobRecord): number | null {
  const { state, spec } = job;
  const { alternative, deadline, moveUpAfterSeconds } = spec;
  const stays = alternative === undefined || moveUpAfterSeconds === undefined || deadline !== undefined;
  if (stays || state.kind !== "running" || isInLastAttempt(job)) return null;
  // Paused ranks could not save their work.
  return state.attempt.absences?.pausedAt === undefined ? state.startedAt + moveUpAfterSeconds * 1_000 : null;
}

/**
 * The latest time at which the job can begin and still end by its deadline (Unix ms); null without a deadline. The work
 * that it has saved need not be done again.
 */
export function startsBefore({
  spec: { deadline, maxRunSeconds = 0 },
  savedRunMs = 0,
}: Pick<JobRecord, "spec" | "savedRunMs">): number | null {
  return deadline === undefined ? null : deadline - Math.max(0, maxRunSeconds * 1_000 - savedRunMs);
}
