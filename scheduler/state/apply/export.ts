import { isLive } from "../../model/job/job.ts";
import type { ApplyResult } from "../../model/command.ts";
import { EXPORT_DENIED, type ExportTask, type JobExport, type NoteExport } from "../../model/job/export.ts";
import { settle, terminating } from "../finish.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";

/** After an outage at the job's start, a denial may come hours later. The job then runs on, with a warning. */
const DENIAL_MS_MAX = 300_000;

export function noteExport(state: State, { at, job: id, folder, task, failure }: NoteExport): ApplyResult {
  const job = state.jobs.get(id);
  if (job?.spec.export === undefined) return stale(`job ${id} has no export`);
  const { problem: _, ...done }: JobExport = state.files.exports.get(id) ?? { job: id, folder };
  state.files.putExport({ ...done, ...(failure ? { problem: failure.message } : describeDone(task, at)) });
  const { state: present } = job;
  const hasJustBegun =
    present.kind === "starting" || (present.kind === "running" && at - present.startedAt < DENIAL_MS_MAX);
  if (
    isLive(job) &&
    task.kind === "check" &&
    failure?.isDenied &&
    hasJustBegun &&
    job.savedRunMs === undefined
  ) {
    const reason = `${EXPORT_DENIED}: ${failure.message}; check the URL and its credentials, and submit the job again`;
    settle(state, job, terminating(present, present.attempt, { kind: "fail", exitCode: 1, reason }), at);
  }
  return APPLIED;
}

function describeDone(task: ExportTask, at: number): Partial<JobExport> {
  if (task.kind === "check") return { isChecked: true };
  const { copy } = task;
  return task.kind === "results"
    ? { results: { attempt: task.attempt, copy } }
    : { checkpoint: { name: task.name, number: task.number, copy, at } };
}
