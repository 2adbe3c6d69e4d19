import { backoffMs, type Backoff } from "../runtime/backoff.ts";
import type { NodeId } from "../model/ids.ts";
import { hasAdvanced } from "./checkpoints.ts";
import type { Attempt, JobRecord, Outage, Outcome, PastAttempt, RetryCause } from "../model/job/job.ts";

/** The exit code of a job that failed although none of its commands did. `docker run` uses the same code for this. */
export const INFRASTRUCTURE_EXIT_CODE = 125;

/**
 * A job fails after more than this many interrupted attempts in a row. With the rests between them, that takes about
 * an hour.
 */
export const INTERRUPTIONS_MAX = 20;

/** An attempt that ran for this long, or saved a step, shows that the job can run. If it is interrupted, the count starts again at 1. */
export const STEADY_RUN_MS = 10 * 60_000;

export const BACKOFF: Backoff = { firstMs: 1_000, maxMs: 5 * 60_000 };

/**
 * What follows an attempt that the nodes ended, not the job. The job is tried again and not charged, until too many
 * attempts in a row were interrupted.
 */
export function interrupted(job: JobRecord, at: number, reason: string): Outcome {
  const startedAt = "startedAt" in job.state ? job.state.startedAt : null;
  const ranSteadily = startedAt !== null && at - startedAt >= STEADY_RUN_MS;
  const inARow = ranSteadily || hasAdvanced(job) ? 1 : job.interruptions + 1;
  if (inARow <= INTERRUPTIONS_MAX) return { kind: "retry", cause: { kind: "interruption", inARow }, reason };
  return {
    kind: "fail",
    exitCode: INFRASTRUCTURE_EXIT_CODE,
    reason: `${inARow} attempts in a row were interrupted, the last one because ${reason}`,
  };
}

/** What follows an attempt that has lost a node. A gang that had not started has done no work, and is always tried again. */
export function afterNodeLoss(
  job: JobRecord,
  { attempt, startedAt = null }: { readonly attempt: Attempt; readonly startedAt?: number | null },
  at: number,
  node: NodeId,
  why: string,
): Outcome {
  const reason = `node ${node} was lost: ${why}`;
  return attempt.onNodeLost === "fail" && startedAt !== null
    ? { kind: "fail", exitCode: INFRASTRUCTURE_EXIT_CODE, reason }
    : interrupted(job, at, reason);
}

/**
 * What follows an attempt that `node` could not prepare because of an outage. An outage of the registry is not blamed
 * on the node.
 */
export function afterOutage({ history }: JobRecord, of: Outage, node: NodeId, reason: string): Outcome {
  const inARow = (outageOf(history.at(-1))?.inARow ?? 0) + 1;
  const blamed = of === "engine" || of === "pool" ? { node } : {};
  return { kind: "retry", cause: { kind: "outage", of, inARow }, reason: `${node}: ${reason}`, ...blamed };
}

/** The outage that ended an attempt; null if there was none. */
export function outageOf(past: PastAttempt | undefined): Extract<RetryCause, { kind: "outage" }> | null {
  const cause = past?.outcome.kind === "retry" ? past.outcome.cause : null;
  return cause?.kind === "outage" ? cause : null;
}

/**
 * Until when (Unix ms) the job must not be placed; null if it does not rest now. An end that is further away than the
 * longest rest comes from a clock that was set back or runs ahead. It is ignored.
 */
export function backoffUntil({ state }: JobRecord, now: number): number | null {
  const notBefore = state.kind === "queued" ? state.notBefore : null;
  return notBefore !== null && notBefore > now && notBefore <= now + BACKOFF.maxMs ? notBefore : null;
}

/**
 * When the job may be placed again after an attempt that ended at `at`. After a first interruption or outage that is
 * at once (null), then after 1 s, 2 s, 4 s and so on, up to 5 minutes.
 */
export function endOfBackoff(cause: RetryCause, at: number): number | null {
  if (!("inARow" in cause) || cause.inARow === 1 || "isOfSpace" in cause) return null;
  return at + backoffMs(BACKOFF, cause.inARow - 1);
}
