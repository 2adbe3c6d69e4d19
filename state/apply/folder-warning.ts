import type { ApplyResult } from "../../model/command.ts";
import type { FolderWarning } from "../../model/job/folder-warning.ts";
import { isLive, type JobRecord, type JobSummary } from "../../model/job/job.ts";
import { IO_ERROR_EXIT_CODE } from "../../model/job/part-report.ts";
import { settle, terminating, type ActiveState } from "../finish.ts";
import { ownFailure, partToBlame } from "../outcome.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";

/** A job keeps the newest warning of each kind, also in later attempts: they resume from what this one wrote. */
export function takeFolderWarning(
  state: State,
  job: JobSummary,
  warning: FolderWarning,
  at: number,
): ApplyResult {
  if (!isLive(job) || !("attempt" in job.state) || job.state.attempt.number !== warning.attempt)
    return stale(`job ${job.id} is not at attempt ${warning.attempt}`);
  const others = job.folderWarnings?.filter(({ kind }) => kind !== warning.kind) ?? [];
  const next = warning.kind === "unreadable" ? afterReadError(job, job.state, warning.text) : job.state;
  settle(state, { ...job, folderWarnings: [...others, warning] }, next, at);
  return APPLIED;
}

/** The ranks' exits may have arrived first. The error replaces their verdict, but no cancellation or preemption. */
function afterReadError(job: JobRecord, current: ActiveState, reason: string): ActiveState {
  const { attempt } = current;
  const [first] = attempt.parts;
  const exit = { command: "reading", code: IO_ERROR_EXIT_CODE, endedBy: "itself", reason } as const;
  const outcome = first && ownFailure(job, first.node, [exit]);
  if (!outcome) return current;
  if (current.kind !== "terminating") return terminating(current, attempt, outcome);
  const isByExits =
    current.outcome.kind === "succeed" || partToBlame(job, attempt, current.outcome) !== undefined;
  return isByExits ? { ...current, outcome } : current;
}
