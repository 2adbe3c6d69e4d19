import type { ApplyResult } from "../../model/command.ts";
import type { JobId } from "../../model/ids.ts";
import { dayOf, DAYS_MAX, withJob } from "../../model/job/day-sums.ts";
import { isTerminal, type JobSummary } from "../../model/job/job.ts";
import { remainsOf, withoutDetails, type Removal } from "../../model/job/removal.ts";
import type { RemoveJobs } from "../../model/job/removal-command.ts";
import { located } from "../artifacts/holders.ts";
import { retainedUntil } from "../artifacts/retention.ts";
import { neededInputs } from "../files/results.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { StateView } from "../state-view.ts";
import { isOver } from "../sweep-outcome.ts";
import type { State } from "../state.ts";
import { listRecords, whyNotWhole } from "../components.ts";
import { withoutNamedData } from "../../model/data/project-data.ts";

/**
 * Removes what only the files and the details of ended jobs needed. Their numbers, names and outcomes stay, and what
 * they have used goes into the sums of the day on which they ended. Tasks of an array, and trials of a sweep, are
 * named one by one. Sidecars go with their job.
 */
export function removeJobs(state: State, { requestId, jobs, at, by }: RemoveJobs): ApplyResult {
  return once(state, requestId, () => {
    const needed = neededInputs(state);
    for (const id of jobs) {
      const refusal = whyNotRemovable(state, id) ?? whyNeeded(needed, id);
      if (refusal !== null) return refusal;
    }
    for (const id of jobs) {
      const job = state.jobs.get(id);
      for (const record of job ? listRecords(state, job) : [{ id }]) remove(state, record.id, { at, by });
    }
    return APPLIED;
  });
}

/** Null if the job, array or sweep has ended. */
export function whyNotRemovable(
  view: StateView,
  id: JobId,
): Extract<ApplyResult, { readonly kind: "refused" }> | null {
  const [array, sweep, job] = [view.array(id), view.sweeps.get(id), view.job(id)];
  if (array !== undefined) {
    const hasEnded = [...view.memberCounts(array).keys()].every((kind) => isTerminal({ kind }));
    return hasEnded ? null : stillRuns(`some tasks of array ${id} have not ended`, `job cancel ${id}`);
  }
  if (sweep !== undefined)
    return isOver(view, sweep) ? null : stillRuns(`sweep ${id} has not ended`, `sweep stop ${id}`);
  if (job === undefined) return refused("not-found", `there is no job ${id}`);
  const ofPart = whyNotWhole(job);
  if (ofPart !== null) return refused("impossible", ofPart);
  return isTerminal(job.state) ? null : stillRuns(`job ${id} is ${job.state.kind}`, `job cancel ${id}`);
}

/** Null unless the job is among these results of `neededInputs`. */
export function whyNeeded(needed: ReadonlyMap<JobId, JobId>, id: JobId): ReturnType<typeof whyNotRemovable> {
  const reader = needed.get(id);
  if (reader === undefined) return null;
  return stillRuns(`job ${reader} takes its inputs from job ${id} and has not ended`, `job cancel ${reader}`);
}

function stillRuns(what: string, cure: string): Extract<ApplyResult, { readonly kind: "refused" }> {
  return refused("impossible", `${what}, so nothing was removed; to end it: gpumesh ${cure}`);
}

function remove(state: State, id: JobId, removed: Removal): void {
  const array = state.array(id);
  if (array !== undefined && array.removed === undefined)
    state.putArray({ ...array, spec: remainsOf(array.spec), removed });
  const sweep = state.sweeps.get(id);
  if (sweep !== undefined && sweep.removed === undefined) state.putSweep({ ...sweep, file: "", removed });
  if (!state.jobs.has(id)) state.files.remove(id);
  // Members of a cancelled array that never had nodes have no record, and nothing to remove.
  const job = state.jobs.get(id);
  if (job === undefined || job.removed !== undefined) return;
  const uploads = findRetainedUploads(state, job, removed.at);
  addToDay(state, job);
  state.files.remove(id);
  state.putJob(withoutDetails(job, uploads.length === 0 ? removed : { ...removed, uploads }));
}

function findRetainedUploads(view: StateView, job: JobSummary, now: number): NonNullable<Removal["uploads"]> {
  if (retainedUntil(view, job) <= now) return [];
  const { data = [] } = withoutNamedData(job.spec);
  return data.flatMap(({ name, content }) => (content ? [{ ...located(view, content), name }] : []));
}

function addToDay(state: State, job: JobSummary): void {
  if (!("endedAt" in job.state)) return;
  const day = dayOf(job.state.endedAt);
  state.putDay(day, withJob(state.days.get(day) ?? { day, sums: [] }, job));
  if (state.days.size > DAYS_MAX) state.putDay(Math.min(...state.days.keys()), null);
}
