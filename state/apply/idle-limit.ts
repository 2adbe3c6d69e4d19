import type { ApplyResult } from "../../model/command.ts";
import { canBeIdle, type NoteIdle } from "../../model/job/idle-limit.ts";
import { span } from "../../model/text/span.ts";
import { settle, terminating } from "../finish.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";

/** A cancel gives the grace period and a last checkpoint, and no script can requeue itself against it. */
export function noteIdle(state: State, { at, job: id, attempt, warning }: NoteIdle): ApplyResult {
  const job = state.liveJob(id);
  if (job === undefined || !canBeIdle(job.state) || job.state.attempt.number !== attempt)
    return stale(`attempt ${attempt} of job ${id} does not run`);
  const { idle: _, ...unwarned } = job;
  if (warning === null || job.state.attempt.absences?.pausedAt !== undefined) {
    settle(state, unwarned, job.state, at);
    return APPLIED;
  }
  const what =
    job.state.kind === "starting" ? "its preparation had no output or CPU time" : "its GPUs were idle";
  const reason = `${what} for ${span(at - warning.since)} (limits.idle of pool ${warning.pool ?? job.spec.pool})`;
  const next =
    at < warning.endsAt ? job.state : terminating(job.state, job.state.attempt, { kind: "cancel", reason });
  settle(state, { ...job, idle: { ...warning, attempt } }, next, at);
  return APPLIED;
}
