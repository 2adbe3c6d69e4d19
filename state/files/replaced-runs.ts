import type { JobId } from "../../model/ids.ts";
import { countIndexes } from "../../model/index-set.ts";
import type { JobSummary } from "../../model/job/job.ts";
import type { StateView } from "../state-view.ts";

/**
 * For each of the sources whose rerun is one too, that rerun. Only the rerun of some of its tasks replaces a run that has succeeded,
 * and only if it has succeeded too: a whole rerun may have another seed.
 */
export function mapReplacedRuns(view: StateView, sources: readonly JobSummary[]): ReadonlyMap<JobId, JobId> {
  const sizes = new Map<JobId, number>();
  const count = (job: JobSummary): number =>
    sizes.getOrInsertComputed(findArray(job), (id) => {
      const array = view.array(id);
      return array ? countIndexes(array.indexes) : 1;
    });
  const replaced = new Map<JobId, JobId>();
  const byWork = Map.groupBy(
    sources.toSorted((a, b) => a.id - b.id),
    (job) => `${job.spec.rerunOf ?? findArray(job)} ${job.spec.member?.index}`,
  );
  for (const runs of byWork.values()) {
    const rerun = runs.reduce((kept, next) => (hasSucceeded(kept) && !hasSucceeded(next) ? kept : next));
    for (const old of runs.filter(({ id }) => id < rerun.id))
      if (!hasSucceeded(old) || count(rerun) < count(old)) replaced.set(old.id, rerun.id);
  }
  return replaced;
}

/** Any other job stands for itself. */
function findArray({ id, spec }: JobSummary): JobId {
  return spec.member?.array ?? id;
}

function hasSucceeded({ state }: JobSummary): boolean {
  return state.kind === "succeeded";
}
