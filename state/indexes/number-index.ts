import sortedBTree from "sorted-btree";
import { jobId, type JobId } from "../../model/ids.ts";

const { default: BTree } = sortedBTree;

/** The job numbers that are in use. They have gaps: a recovery skips a hundred million. */
export class NumberIndex {
  readonly #numbers = new BTree<number, undefined>([], (a, b) => a - b);

  add(id: JobId): void {
    this.#numbers.set(id, undefined);
  }

  delete(id: JobId): void {
    this.#numbers.delete(id);
  }

  /** The highest first. Each step searches anew, so numbers may be added between two steps. */
  *below(limit: number): Generator<JobId, undefined> {
    const numbers = this.#numbers;
    for (let id = numbers.nextLowerKey(limit); id !== undefined; id = numbers.nextLowerKey(id))
      yield jobId(id);
  }
}
