import { isLive } from "../../model/job/job.ts";
import type { ApplyResult } from "../../model/command.ts";
import {
  findExportTarget,
  type ExportProgress,
  type ExportTask,
  type JobExport,
  type NoteExport,
  type SetExport,
} from "../../model/job/export.ts";
import { settle, terminating } from "../finish.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { defined } from "../../model/defined.ts";
import { once } from "../once.ts";

/** After an outage at the job's start, a denial may come hours later. The job then runs on, with a warning. */
const DENIAL_MS_MAX = 300_000;

export function noteExport(state: State, note: NoteExport): ApplyResult {
  const { at, job: id, folder, task, failure, revision } = note;
  const job = state.jobs.get(id);
  if (job === undefined || job.removed !== undefined || !findExportTarget(state.files.exports, job))
    return stale(`job ${id} has no export`);
  const before = state.files.exports.get(id);
  if (before?.revision !== revision) return stale(`the export of job ${id} has changed`);
  state.files.putExport(withOutcome({ job: id, folder, ...before }, note));
  const { state: present } = job;
  const hasJustBegun =
    present.kind === "starting" || (present.kind === "running" && at - present.startedAt < DENIAL_MS_MAX);
  if (
    isLive(job) &&
    task.kind === "check" &&
    (failure?.isDenied || failure?.isPermanent) &&
    revision === undefined &&
    hasJustBegun &&
    job.savedRunMs === undefined
  ) {
    const reason = `its export was denied: ${failure.message}; check the URL and its credentials, and submit the job again`;
    settle(
      state,
      job,
      terminating(present, present.attempt, { kind: "fail", exitCode: 1, reason, blame: "export" }),
      at,
    );
  }
  return APPLIED;
}

export function setExport(state: State, { requestId, job: id, added }: SetExport): ApplyResult {
  return once(state, requestId, () => {
    const { files } = state;
    const named = state.job(id) ?? state.array(id) ?? state.sweeps.get(id);
    if (named === undefined) return refused("not-found", `there is no job ${id}`);
    if (named.removed !== undefined) return refused("impossible", `job ${id} was removed, with its files`);
    const jobs = files.listCovered(id).filter(({ removed }) => removed === undefined);
    if (added === undefined && !jobs.some((job) => findExportTarget(files.exports, job)))
      return refused(
        "impossible",
        `job ${id} has no export to try again; to add one: gpumesh job export ${id} URL`,
      );
    for (const job of jobs) {
      const again = reopen(files.exports.get(job.id) ?? { job: job.id });
      const { added: _, ...withoutTarget } = again;
      files.putExport(added ? withoutTarget : again);
    }
    if (added) files.putExport({ job: id, ...files.exports.get(id), added });
    return APPLIED;
  });
}

/**
 * Makes the newest copies due again, under the same names. Only the bucket knows whether it still has them, and a copy that is
 * complete there is not sent twice.
 */
function reopen({ job, folder, added, checkpoint, earlierNumber, revision = 0 }: JobExport): JobExport {
  const before = checkpoint === undefined ? earlierNumber : checkpoint.number - 1;
  return { job, revision: revision + 1, ...defined({ folder, added, earlierNumber: before }) };
}

function withOutcome(record: JobExport, { task, failure, at }: NoteExport): JobExport {
  if (failure && !failure.isPermanent) return { ...record, problem: failure.message };
  const { problem: _, failures = [], ...rest } = record;
  const others = failures.filter((one) => one.task.kind !== task.kind);
  if (failure) return { ...rest, failures: [...others, { task, message: failure.message, at }] };
  // A copy that has arrived proves more than a check.
  const left = others.filter((one) => one.task.kind !== "check");
  return { ...rest, ...describeDone(task, at), ...(left.length > 0 && { failures: left }) };
}

function describeDone(task: ExportTask, at: number): ExportProgress {
  if (task.kind === "check") return { isChecked: true };
  const { copy } = task;
  return task.kind === "results"
    ? { results: { attempt: task.attempt, copy } }
    : { checkpoint: { name: task.name, number: task.number, copy, at, ...defined({ after: task.after }) } };
}
