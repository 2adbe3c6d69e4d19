import type { JobId } from "../../model/ids.ts";
import { countIndexes } from "../../model/index-set.ts";
import type { JobSpec, JobSummary } from "../../model/job/job.ts";
import type { StateView } from "../state-view.ts";

/**
 * For each of the reader's sources whose rerun is one too, that rerun. A run that has succeeded gives way to no failed one. Nor
 * does it if the reader names both runs whole, as after a rerun with another seed.
 */
export function mapReplacedRuns(
  view: StateView,
  { follows = [] }: JobSpec,
  sources: readonly JobSummary[],
): ReadonlyMap<JobId, JobId> {
  const named = new Set(follows.map(({ job }) => job));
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
    for (const old of runs.filter(({ id }) => id < rerun.id)) {
      const areNamed = named.has(findArray(old)) && named.has(findArray(rerun));
      if (!(areNamed && hasSucceeded(old) && count(rerun) >= count(old))) replaced.set(old.id, rerun.id);
    }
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
