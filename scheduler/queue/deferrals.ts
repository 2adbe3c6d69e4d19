import sortedBTree from "sorted-btree";
import type { PoolId } from "../../model/ids.ts";
import { listComponents } from "../../model/job/components.ts";
import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { memoize } from "../../model/memoize.ts";
import { isLessUrgent } from "../../state/preemption.ts";

const { default: BTree } = sortedBTree;

type OldestFirst<T> = InstanceType<typeof BTree<JobRecord, T>>;

/** No penalty puts a job before one that would preempt it once it has started. It waits here until those have had their turn. */
export class Deferrals<T> {
  /** The jobs whose turn is still to come, by pool and priority. No tree is empty. */
  readonly #coming = new Map<PoolId, Map<number, OldestFirst<null>>>();
  /** By pools and priority, so that the oldest job of a tree is the first to be free. */
  readonly #deferred = new Map<string, OldestFirst<T>>();

  add(job: JobRecord): void {
    for (const pool of poolsOf(job)) {
      const levels = this.#coming.getOrInsertComputed(pool, () => new Map());
      levels.getOrInsertComputed(priorityPoints(job.spec.priority), oldestFirst<null>).set(job, null);
    }
  }

  delete(job: JobRecord): void {
    const points = priorityPoints(job.spec.priority);
    for (const pool of poolsOf(job)) {
      const levels = this.#coming.get(pool);
      const level = levels?.get(points);
      if (level?.delete(job) === true && level.isEmpty) levels?.delete(points);
    }
  }

  /** Keeps the job and the value, if it has to wait. */
  defer(job: JobRecord, value: T): boolean {
    if (!this.#hasPreemptor(job)) return false;
    const key = `${poolsOf(job).join()} ${priorityPoints(job.spec.priority)}`;
    this.#deferred.getOrInsertComputed(key, oldestFirst<T>).set(job, value);
    return true;
  }

  /** Takes out the jobs that need not wait any longer. */
  *release(): Generator<readonly [JobRecord, T]> {
    for (const [key, jobs] of this.#deferred) {
      for (
        let first = jobs.nextHigherPair(undefined);
        first !== undefined;
        first = jobs.nextHigherPair(undefined)
      ) {
        if (this.#hasPreemptor(first[0])) break;
        jobs.delete(first[0]);
        yield first;
      }
      if (jobs.isEmpty) this.#deferred.delete(key);
    }
  }

  #hasPreemptor(job: JobRecord): boolean {
    for (const pool of poolsOf(job))
      for (const level of this.#coming.get(pool)?.values() ?? [])
        if (isLessUrgent(job, level.minKey() ?? job)) return true;
    return false;
  }
}

function oldestFirst<T>(): OldestFirst<T> {
  return new BTree([], (a, b) => a.queuedFrom - b.queuedFrom || a.id - b.id);
}

const poolsOf = memoize(({ spec }: JobRecord): readonly PoolId[] =>
  (spec.alternatives ?? listComponents(spec)).map(({ pool }) => pool),
);
