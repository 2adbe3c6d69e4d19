// A new job may start from the files of earlier ones. An ended job may be in memory only in short (see `inShort`), so
// these checks read none of its details.
import type { JobId } from "../model/ids.ts";
import { indexesOf, indexesOutside, type IndexSet } from "../model/index-set.ts";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { memberId } from "../model/job/job-array.ts";
import { isLive, isTerminal, type JobRecord, type JobSpec } from "../model/job/job.ts";
import { isUnfinishedPreparation, whyOnlyPreparation } from "../model/job/resumption.ts";
import { formatInstant } from "../model/text/instant.ts";
import { awaitsReports, listUnreported } from "./artifacts/awaited-reports.ts";
import { retainedUntil } from "./artifacts/retention.ts";
import type { StateView } from "./state-view.ts";
import { choosePartialCopy, describePartialCopy } from "./partial-copy.ts";
import { listCandidates } from "./resume-choice.ts";

type Resumes = NonNullable<JobSpec["resumes"]>;

/**
 * Why a job that is submitted at `at` (Unix ms) cannot have its inputs or its checkpoint; null if it can.
 *
 * @param indexes its tasks, if it is an array
 */
export function missingSource(view: StateView, spec: JobSpec, at: number, indexes?: IndexSet): string | null {
  const removed = spec.inputsFrom?.find((id) => (view.job(id) ?? view.array(id))?.removed !== undefined);
  if (removed !== undefined) return `job ${removed} was removed, with its output files: submit it again`;
  const { resumes } = spec;
  if (resumes === undefined) return null;
  if (resumes.isAwaited) return whyCannotAwait(view, resumes, at, indexes);
  return whyNoCheckpoint(view, resumes, at) ?? whyRunIsTaken(view, resumes.first);
}

/** The checkpoints with which a new job enters the queue. None of its own attempts made them, so they have attempt 0. */
export function inheritedCheckpoints(view: StateView, { resumes }: JobSpec): Pick<JobRecord, "steps"> {
  const job = resumes && view.job(resumes.job);
  if (job?.steps === undefined) return {};
  const steps = listCandidates(job, resumes?.attempt)
    .filter((step) => !isUnfinishedPreparation(step))
    .map(inherit);
  const partial = choosePartialCopy(view, steps);
  return { steps: partial ? [partial] : steps };
}

/** For the submit of a job; undefined unless it gets a partial copy. */
export function warnOfPartialCopy(view: StateView, spec: JobSpec): string | undefined {
  const isPartial = !spec.resumes?.isAwaited && inheritedCheckpoints(view, spec).steps?.[0]?.isPartial;
  return isPartial ? describePartialCopy(spec) : undefined;
}

function inherit(checkpoint: CheckpointRecord): CheckpointRecord {
  const { unusedBy: _, marking: _marking, saveNumber: _number, verdict, ...step } = checkpoint;
  return { ...step, attempt: 0, ...(verdict && verdict !== "noSave" && { verdict }) };
}

/** Why that job has no checkpoint to give at `at` (Unix ms); null if it has one. */
export function whyNoCheckpoint(view: StateView, { job: id, attempt }: Resumes, at: number): string | null {
  const job = view.job(id);
  if (job === undefined) return `there is no job ${id}`;
  if (job.removed !== undefined) return `job ${id} was removed, with its checkpoint: submit it again`;
  const noAttempt = `job ${id} has no checkpoint for attempt ${attempt}; to use its newest checkpoint: --resume-from ${id}`;
  // Its user should learn this before cancelling it.
  if (!isTerminal(job.state) && attempt !== undefined && listCandidates(job, attempt).length === 0)
    return noAttempt;
  if (!isTerminal(job.state))
    return `job ${id} is still ${job.state.kind}: wait for it to end (gpumesh job wait ${id}), or cancel it first`;
  if (awaitsReports(view, job)) {
    const [node] = listUnreported(view).awaited;
    return `node ${node} has not reported its checkpoints since the restore, and may have a newer one of job ${id}: try again once it is back or lost (gpumesh node list)`;
  }
  const fromScratch = `to start from scratch: gpumesh job rerun ${id}`;
  if (job.steps === undefined) return `job ${id} ended with no checkpoint; ${fromScratch}`;
  if (listCandidates(job, attempt).length === 0)
    return attempt === undefined
      ? `job ${id} ended with no marked checkpoint (gpumesh job show ${id}); ${fromScratch}`
      : noAttempt;
  if (at >= retainedUntil(view, job))
    return `the checkpoint of job ${id} expired at ${formatInstant(retainedUntil(view, job))}; ${fromScratch}`;
  return whyOnlyPreparation(job);
}

/** Why the job, or these tasks of an array, cannot wait for a checkpoint; null if they can. */
function whyCannotAwait(view: StateView, resumes: Resumes, at: number, indexes?: IndexSet): string | null {
  const { job: id, first } = resumes;
  const array = view.array(id);
  const [missing] = indexesOutside(indexes ?? [], [array?.indexes ?? []]);
  if (missing !== undefined)
    return `job ${id} has no task ${missing} to resume; give both arrays the same indexes`;
  if (array?.removed !== undefined) return `job ${id} was removed, with its checkpoints: submit it again`;
  const lacking = indexes || isLive(view.job(id)) ? null : whyNoCheckpoint(view, resumes, at);
  const toTasks = (whole: JobId): readonly JobId[] =>
    indexes ? Array.from(indexesOf(indexes), (index) => memberId(whole, index)) : [whole];
  // The jobs that lead up to the awaited one end before it.
  const series = new Set(toTasks(id));
  for (const one of series) {
    const earlier = view.job(one);
    if (isLive(earlier) && earlier.spec.resumes) series.add(earlier.spec.resumes.job);
  }
  return lacking ?? whyAnyRunIsTaken(view, new Set(toTasks(first)), series);
}

/** Names the unended job that has the paths of job `first`; null for none. */
export function whyRunIsTaken(view: StateView, first: JobId): string | null {
  return whyAnyRunIsTaken(view, new Set([first]), new Set());
}

function whyAnyRunIsTaken(
  view: StateView,
  runs: ReadonlySet<JobId>,
  except: ReadonlySet<JobId>,
): string | null {
  const describe = (id: JobId): string =>
    `job ${id} is already continuing this run and uses the same paths; to cancel it: gpumesh job cancel ${id}`;
  for (const other of view.jobs.values())
    if (isLive(other) && runs.has(other.spec.resumes?.first ?? other.id) && !except.has(other.id))
      return describe(other.id);
  for (const { id, spec, together, cancelled } of view.arrays()) {
    if (!spec.resumes?.isAwaited || cancelled !== null) continue;
    for (const index of indexesOf(together))
      if (runs.has(memberId(spec.resumes.first, index)) && !except.has(memberId(id, index)))
        return describe(id);
  }
  return null;
}
