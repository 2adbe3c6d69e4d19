import type { JobId } from "../../model/ids.ts";
import type { JobRecord, JobSummary } from "../../model/job/job.ts";
import { runsUntil } from "../../model/job/time-limits.ts";
import { listLiveRecords } from "../../state/components.ts";
import type { StateView } from "../../state/state-view.ts";

/** As `runsUntil`. The limit of a job with components counts from the start of the first. */
export function findTimeLimit(view: StateView, job: JobRecord): number | null {
  if (job.spec.component === undefined) return runsUntil(job);
  const limits = listLiveRecords(view, job).flatMap((record) => runsUntil(record) ?? []);
  return limits.length === 0 ? null : Math.min(...limits);
}

/** The numbers that users know for these records, each once. */
export function listWholeJobs({ jobs }: Pick<StateView, "jobs">, ids: readonly JobId[]): readonly JobId[] {
  return [...new Set(ids.map((id) => jobs.get(id)?.spec.component?.main ?? id))];
}

/** The job's name, or `grpo+gen` for one of its components. */
export function nameHolder({ spec: { name, component } }: JobSummary): string {
  return component === undefined ? name : `${name}+${component.name}`;
}
