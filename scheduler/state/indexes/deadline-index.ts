import sortedBTree from "sorted-btree";
import type { JobId } from "../../model/ids.ts";
import type { JobRecord, Submission } from "../../model/job/job.ts";
import { startsBefore } from "../../model/job/time-limits.ts";

const { default: BTree } = sortedBTree;

/** Jobs and arrays that have a deadline and have not started yet. */
export class DeadlineIndex {
  readonly #waiting = new BTree<readonly [startsBefore: number, id: JobId], Submission>(
    [],
    ([a, id], [b, other]) => a - b || id - other,
  );

  /** Sorted by the latest time at which they have to start, the earliest first. */
  all(): Iterable<Submission> {
    return this.#waiting.values();
  }

  /** @param isWaiting whether the job may still start, or a task of the array that has no record of its own */
  put(one: Submission & Pick<JobRecord, "savedRunMs">, isWaiting: boolean): void {
    const latest = startsBefore(one);
    if (latest === null) return;
    if (isWaiting) this.#waiting.set([latest, one.id], one);
    else this.#waiting.delete([latest, one.id]);
  }
}
