import { indexesOutside, indexSet, partition, type IndexSet } from "../model/index-set.ts";
import { memberId, memberOf, withHolds, type JobArray } from "../model/job/job-array.ts";
import type { State } from "./state.ts";

/**
 * One command gives at most this many skipped tasks a record of their own. A chain of arrays stands for far more
 * tasks than it has records, and writing them all would stall the leader.
 */
export const NEW_TASK_RECORDS_MAX = 1_000;

export interface Skip {
  readonly at: number;
  /** Ascending indexes of `together`. */
  readonly indexes: readonly number[];
  /** The reason for the task with this index, or without one for all of them. */
  readonly explain: (index?: number) => string;
}

/** Cancels tasks without a record of their own, because a dependency of theirs can no longer hold. */
export function skipTasks(state: State, array: JobArray, { at, indexes, explain }: Skip): void {
  if (state.newJobRecords + indexes.length <= NEW_TASK_RECORDS_MAX) {
    for (const index of indexes) {
      const task = memberOf(array, memberId(array.id, index));
      if (task === null) throw new Error(`task ${index} of array ${array.id} was skipped twice`);
      state.putJob({
        ...task,
        state: { kind: "cancelled", endedAt: at, reason: explain(index), skipped: true },
      });
    }
    return;
  }
  const { together, holds = [], skipped = [] } = array;
  const tasks = indexSet(indexes);
  const others = (set: IndexSet): IndexSet => partition(set, tasks)[1];
  const held = holds.map((hold) => ({ ...hold, indexes: partition(hold.indexes, tasks)[0] }));
  const unheld = indexSet(
    indexesOutside(
      tasks,
      held.map((hold) => hold.indexes),
    ),
  );
  const added = [{ indexes: unheld }, ...held].filter((some) => some.indexes.length > 0);
  state.putArray({
    ...withHolds(
      array,
      holds.map((hold) => ({ ...hold, indexes: others(hold.indexes) })),
    ),
    together: others(together),
    skipped: [...skipped, ...added.map((some) => ({ at, reason: explain(), ...some }))],
  });
}
