import type { JobId } from "../../model/ids.ts";
import { formatIndexes, indexesOf, indexesOutside } from "../../model/index-set.ts";
import { memberId, type JobArray } from "../../model/job/job-array.ts";
import type { StateView } from "../state-view.ts";

/**
 * The tasks of an array that differ in their chains, ascending. Tasks that are stored together, as are all their
 * counterparts in earlier arrays, are alike, so the first stands for the others.
 */
export function sampleTasks(view: StateView, array: JobArray): readonly JobId[] {
  const chain = new Set([array.id]);
  const special = new Set<number>();
  const compared = new Set([formatIndexes(array.indexes)]);
  for (const id of chain) {
    const { together = [], spec } = view.array(id) ?? {};
    for (const { job, byTask } of spec?.follows ?? []) if (byTask) chain.add(job);
    for (const { job, rule } of spec?.after ?? []) if (rule === "aftercorr") chain.add(job);
    const key = formatIndexes(together);
    if (!compared.has(key)) for (const index of indexesOutside(array.indexes, [together])) special.add(index);
    compared.add(key);
  }
  const sample = indexesOf(array.indexes).find((index) => !special.has(index));
  return [...special, ...(sample === undefined ? [] : [sample])]
    .toSorted((a, b) => a - b)
    .map((index) => memberId(array.id, index));
}
