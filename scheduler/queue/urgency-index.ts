import sortedBTree from "sorted-btree";
import type { PoolId } from "../../model/ids.ts";
import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { isLessUrgent } from "../../state/preemption.ts";

const { default: BTree } = sortedBTree;

type OldestFirst = InstanceType<typeof BTree<JobRecord, undefined>>;

/** Queued jobs by pool and priority. It finds one that could preempt a given job, without a look at all of them. */
export class UrgencyIndex {
  readonly #pools = new Map<PoolId, Map<number, OldestFirst>>();

  add(job: JobRecord): void {
    const levels = this.#pools.getOrInsertComputed(job.spec.pool, () => new Map());
    const level = levels.getOrInsertComputed(
      priorityPoints(job.spec.priority),
      () => new BTree([], (a, b) => a.queuedFrom - b.queuedFrom || a.id - b.id),
    );
    level.set(job, undefined);
  }

  delete(job: JobRecord): void {
    const [levels, points] = [this.#pools.get(job.spec.pool), priorityPoints(job.spec.priority)];
    const level = levels?.get(points);
    if (level?.delete(job) === true && level.isEmpty) levels?.delete(points);
  }

  findMoreUrgent(job: JobRecord): JobRecord | undefined {
    for (const level of this.#pools.get(job.spec.pool)?.values() ?? []) {
      const oldest = level.minKey();
      if (oldest !== undefined && isLessUrgent(job, oldest)) return oldest;
    }
    return undefined;
  }
}
