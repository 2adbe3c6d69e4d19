import type { ApplyResult } from "../../model/command.ts";
import { hasRecentCheckpoint, isNewHang, type Hang, type NoteHang } from "../../model/job/hang.ts";
import type { JobRecord, Outcome } from "../../model/job/job.ts";
import { OVERDUE_EXIT_CODE } from "../../model/job/time-limits.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { isProgress } from "../checkpoints.ts";
import { settle, terminating } from "../finish.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { inComponent, nameComponent } from "../../model/job/components.ts";

export const HANGS_IN_A_ROW_MAX = 3;
/** Ends a job that saves the same checkpoint before each hang. */
export const HANGS_MAX = 20;

/** Records a hang, and ends the attempt if the job asks for that. */
export function noteHang(state: State, command: NoteHang): ApplyResult {
  const { at, job: id, attempt, since } = command;
  const job = state.liveJob(id);
  if (job?.state.kind !== "running" || job.state.attempt.number !== attempt)
    return stale(`attempt ${attempt} of job ${id} does not run`);
  if (!isNewHang(job, command) || hasRecentCheckpoint(job, at)) return stale(`job ${id} has no new hang`);

  const last = job.hang ?? { attempt: 0, inARow: 0, total: 0 };
  const hasSaved =
    job.state.savedAt !== undefined || (job.steps?.findLast(isProgress)?.attempt ?? 0) > last.attempt;
  const hang = { attempt, since, inARow: hasSaved ? 1 : last.inARow + 1, total: last.total + 1 };
  const next =
    job.spec.onHang === undefined
      ? job.state
      : terminating(job.state, job.state.attempt, afterHang(job, hang));
  settle(state, { ...job, hang }, next, at);
  return APPLIED;
}

function afterHang(job: JobRecord, { attempt, since, inARow, total }: Hang): Outcome {
  const { spec } = job;
  const stacks = `for its stacks, see gpumesh job files ${nameComponent(job)} --attempt ${attempt}`;
  const fail = (why: string): Outcome => ({
    kind: "fail",
    exitCode: OVERDUE_EXIT_CODE,
    reason: inComponent(job, `${why}; ${stacks}`),
  });
  const hung = `it hung at ${formatInstant(since)}`;
  if (spec.onHang === "fail") return fail(hung);
  if (inARow >= HANGS_IN_A_ROW_MAX) return fail(`it hung ${inARow} times with no checkpoint in between`);
  if (total >= HANGS_MAX) return fail(`it hung ${total} times`);
  return { kind: "retry", cause: { kind: "hang" }, reason: inComponent(job, `${hung}; ${stacks}`) };
}
