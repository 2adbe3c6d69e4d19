import type { ApplyResult } from "../../model/command.ts";
import type { NoteIdle } from "../../model/job/idle-limit.ts";
import { span } from "../../model/text/span.ts";
import { settle, terminating } from "../finish.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";

/** A cancel gives the grace period and a last checkpoint, and no script can requeue itself against it. */
export function noteIdle(state: State, { at, job: id, attempt, warning }: NoteIdle): ApplyResult {
  const job = state.jobs.get(id);
  if (job?.state.kind !== "running" || job.state.attempt.number !== attempt)
    return stale(`attempt ${attempt} of job ${id} does not run`);
  const { idle: _, ...unwarned } = job;
  if (warning === null || job.state.attempt.absences?.pausedAt !== undefined) {
    settle(state, unwarned, job.state, at);
    return APPLIED;
  }
  const reason = `its GPUs were idle for ${span(at - warning.since)} (limits.idle of pool ${job.spec.pool})`;
  const next =
    at < warning.endsAt ? job.state : terminating(job.state, job.state.attempt, { kind: "cancel", reason });
  settle(state, { ...job, idle: { ...warning, attempt } }, next, at);
  return APPLIED;
}
