import type { ApplyResult, EndOverdue } from "../model/command.ts";
import { supports } from "../model/format.ts";
import type { JobRecord, JobSpec, Outcome, PastAttempt } from "../model/job/job.ts";
import { poolRules } from "../model/pool/pool-rules.ts";
import { span } from "../model/text/span.ts";
import { formatInstant } from "../model/text/instant.ts";
import { OVERDUE_EXIT_CODE, runsUntil, stopGraceMs, stopsAt } from "../model/job/time-limits.ts";
import { settle, terminating } from "./finish.ts";
import { formatOf } from "./format.ts";
import { APPLIED, stale } from "./refusal.ts";
import type { StateView } from "./state-view.ts";
import type { State } from "./state.ts";

/**
 * Ends a gang that has reached its time limit or deadline. Unless it asks to be requeued at its time limit, the job is
 * not tried again, because it would take as long or end too late.
 */
export function endOverdue(state: State, command: EndOverdue): ApplyResult {
  const { at, job: id, attempt, withNotice } = command;
  const job = state.liveJob(id);
  if (job === undefined || !("attempt" in job.state) || job.state.attempt.number !== attempt) {
    return stale(`attempt ${attempt} of job ${id} is over`);
  }
  const reason = whyPreparationIsOverdue(state, job, at);
  if (reason !== null) {
    const failure = { kind: "fail", exitCode: OVERDUE_EXIT_CODE, reason } as const;
    settle(state, job, terminating(job.state, job.state.attempt, failure), at);
    return APPLIED;
  }
  const limit = runsUntil(job);
  const until = withNotice === true ? stopsAt(job) : limit;
  if (limit === null || until === null || until > at)
    return stale(`no limit ends attempt ${attempt} of job ${id} now`);
  const outcome = overdueOutcome(job.spec, limit, at, formatOf(state));
  const grace = withNotice === true ? { graceMs: stopGraceMs(job.spec) } : {};
  settle(state, job, { ...terminating(job.state, job.state.attempt, outcome), ...grace }, at);
  return APPLIED;
}

/**
 * Null unless the job has been starting for its pool's `limits.time`. Its own time limit counts only the run. Preparations
 * that failed since it last ran count too, but not those that a preemption, an outage or a lost node ended.
 */
export function whyPreparationIsOverdue(
  view: Pick<StateView, "mesh">,
  { state, spec, history }: JobRecord,
  at: number,
): string | null {
  if (state.kind !== "starting" || !supports(view, "preparationLimits")) return null;
  const limitMs = (poolRules(view.mesh, spec.pool).limits.timeSeconds ?? Infinity) * 1_000;
  const lastRunOrEnd = history.findLastIndex(
    ({ startedAt, outcome }) => startedAt !== null || outcome.kind !== "retry",
  );
  const failed = history.slice(lastRunOrEnd + 1).filter(wasRefused);
  const failedMs = failed.reduce((sum, { placedAt, endedAt }) => sum + endedAt - placedAt, 0);
  if (failedMs + at - state.attempt.placedAt < limitMs) return null;
  const tries = failed.length === 0 ? "" : ` in ${failed.length + 1} attempts`;
  return `its preparation took more than ${span(limitMs)}${tries} (limits.time of pool ${spec.pool}); shorten it, or use another pool`;
}

/** For an attempt that never started; see `refusedPreparation`. */
function wasRefused({ outcome }: PastAttempt): boolean {
  return outcome.kind === "retry" && outcome.cause.kind === "interruption" && outcome.node !== undefined;
}

/** A requeue is provisional: the job may still save in its grace period, see `stalledAtTimeLimit`. */
function overdueOutcome(
  { deadline, maxRunSeconds, onTimeLimit }: JobSpec,
  limit: number,
  at: number,
  format: number,
): Outcome {
  const fail = (reason: string): Outcome => ({ kind: "fail", exitCode: OVERDUE_EXIT_CODE, reason });
  if (deadline !== undefined && (limit === deadline || limit > at))
    return fail(`it was not over by its deadline, ${formatInstant(deadline)}`);
  if (onTimeLimit === "requeue")
    return { kind: "retry", cause: { kind: "timeLimit" }, reason: `time limit (${maxRunSeconds} s) reached` };
  // The reason is stored, so voters of all versions must word it alike.
  return supports({ format }, "timeLimitRequeue")
    ? fail(`time limit (${maxRunSeconds} s) exceeded (maxWallClockTime)`)
    : fail(`it ran for longer than the ${maxRunSeconds} s that it may (maxWallClockTime)`);
}
