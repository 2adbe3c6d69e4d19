import sortedBTree from "sorted-btree";
import type { JobId } from "../../model/ids.ts";
import type { Submission } from "../../model/job/job.ts";

const { default: BTree } = sortedBTree;

/** Jobs and arrays by a time at which something is due for them. */
export class DueIndex {
  readonly #times = new Map<JobId, number>();
  readonly #sorted = new BTree<readonly [at: number, id: JobId], Submission>(
    [],
    ([a, id], [b, other]) => a - b || id - other,
  );

  /** The earliest first. */
  all(): Iterable<Submission> {
    return this.#times.size === 0 ? [] : this.#sorted.values();
  }

  /** @param at Unix ms; null takes it out */
  put(one: Submission, at: number | null): void {
    const before = this.#times.get(one.id);
    if (before !== undefined) this.#sorted.delete([before, one.id]);
    this.#times.delete(one.id);
    if (at === null) return;
    this.#times.set(one.id, at);
    this.#sorted.set([at, one.id], one);
  }
}
