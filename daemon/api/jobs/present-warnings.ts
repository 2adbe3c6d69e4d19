import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import { indexesOf } from "../../../model/index-set.ts";
import { memberId, type JobArray } from "../../../model/job/job-array.ts";
import type { JobId } from "../../../model/ids.ts";
import { listNodeWarnings } from "../../../state/job-warnings.ts";
import type { StateView } from "../../../state/state-view.ts";

export function presentWarnings(...warnings: readonly (string | undefined)[]): Pick<Job, "warning"> {
  const warning = warnings.filter(Boolean).join("\n");
  return warning === "" ? {} : { warning };
}

/** The warnings of a sweep's first trial that has any, and how many trials have one. */
export function listTrialWarnings(view: StateView, sweep: JobId): readonly string[] {
  const warned = [...view.trialsOf(sweep).values()].filter(({ warnings }) => warnings !== undefined);
  const [first] = warned;
  if (first === undefined) return [];
  const lines = listNodeWarnings(first).map((text) => `job ${first.id}, ${text}`);
  return warned.length === 1 ? lines : [...lines, `${warned.length} trials have warnings`];
}

/** The warnings of the first task that has any, and how many tasks have one. Reads every task. */
export function listTaskWarnings({ jobs }: StateView, { id, indexes }: JobArray): readonly string[] {
  const warned = indexesOf(indexes)
    .map((index) => jobs.get(memberId(id, index)))
    .filter((task) => task?.warnings !== undefined)
    .toArray();
  const [first] = warned;
  if (first === undefined) return [];
  const lines = listNodeWarnings(first).map((text) => `task ${id}_${first.spec.member?.index}, ${text}`);
  return warned.length === 1
    ? lines
    : [...lines, `${warned.length} tasks have warnings: gpumesh job list --array ${id}`];
}
