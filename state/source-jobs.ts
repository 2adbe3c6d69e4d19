// A new job may start from the files of earlier ones. An ended job may be in memory only in short (see `inShort`), so
// these checks read none of its details.
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { isLive, isTerminal, type JobRecord, type JobSpec } from "../model/job/job.ts";
import { formatInstant } from "../model/text/instant.ts";
import { awaitsReports, listUnreported } from "./artifacts/awaited-reports.ts";
import { retainedUntil } from "./artifacts/retention.ts";
import type { StateView } from "./state-view.ts";
import { choosePartialCopy } from "./partial-copy.ts";
import { listCandidates } from "./resume-choice.ts";

/** Why a job that is submitted at `at` (Unix ms) cannot have its inputs or its checkpoint; null if it can. */
export function missingSource(view: StateView, spec: JobSpec, at: number): string | null {
  const removed = spec.inputsFrom?.find((id) => (view.job(id) ?? view.array(id))?.removed !== undefined);
  if (removed !== undefined) return `job ${removed} was removed, with its output files: submit it again`;
  return spec.resumes === undefined ? null : whyNotResumable(view, spec.resumes, at);
}

/** The checkpoints with which a new job enters the queue. None of its own attempts made them, so they have attempt 0. */
export function inheritedCheckpoints(view: StateView, { resumes }: JobSpec): Pick<JobRecord, "steps"> {
  const job = resumes && view.job(resumes.job);
  if (job?.steps === undefined) return {};
  const steps = listCandidates(job, resumes?.attempt).map(inherit);
  const partial = choosePartialCopy(view, steps);
  return { steps: partial ? [partial] : steps };
}

function inherit(checkpoint: CheckpointRecord): CheckpointRecord {
  const { unusedBy: _, marking: _marking, saveNumber: _number, verdict, ...step } = checkpoint;
  return { ...step, attempt: 0, ...(verdict && verdict !== "noSave" && { verdict }) };
}

function whyNotResumable(
  view: StateView,
  { job: id, first, attempt }: NonNullable<JobSpec["resumes"]>,
  at: number,
): string | null {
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
  return whyRunIsTaken(view, first);
}

/** Names the unended job that has the paths of job `first`; null for none. */
export function whyRunIsTaken(view: StateView, first: JobRecord["id"]): string | null {
  for (const other of view.jobs.values())
    if (isLive(other) && (other.spec.resumes?.first ?? other.id) === first)
      return `job ${other.id} is already continuing this run and uses the same paths; to cancel it: gpumesh job cancel ${other.id}`;
  return null;
}
