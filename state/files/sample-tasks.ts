import type { JobId } from "../../model/ids.ts";
import { indexesOf, partition, type IndexSet } from "../../model/index-set.ts";
import { memberId, type JobArray } from "../../model/job/job-array.ts";

export interface Sample {
  readonly id: JobId;
  /** The indexes of the tasks for which it stands; absent for a task with a record of its own. */
  readonly alike?: IndexSet;
}

/** Lets a walk step from array to array: tasks that are stored together are alike, so the first stands for the others. */
export class TaskSampler {
  readonly #unvisited = new Map<string, IndexSet>();

  /** The samples of these tasks, without the tasks that an earlier call with this array and key had. */
  sample(array: JobArray, indexes: IndexSet, key: string): readonly Sample[] {
    const visit = `${array.id} ${key}`;
    const [fresh, unvisited] = partition(this.#unvisited.get(visit) ?? array.indexes, indexes);
    this.#unvisited.set(visit, unvisited);
    const groups: Sample[] = [];
    let apart = fresh;
    for (const stored of [array.together, ...(array.skipped ?? []).map((tasks) => tasks.indexes)]) {
      const [alike, rest] = partition(apart, stored);
      if (alike[0] !== undefined) groups.push({ id: memberId(array.id, alike[0].first), alike });
      apart = rest;
    }
    const records = indexesOf(apart).map((index) => ({ id: memberId(array.id, index) }));
    return [...groups, ...records].toSorted((a, b) => a.id - b.id);
  }
}
