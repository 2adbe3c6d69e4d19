import sortedBTree from "sorted-btree";
import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { standsSince } from "../../model/queueing/queue-position.ts";
import type { LineGroup, QueueBranch } from "../../state/indexes/order-index.ts";
import { Deferrals } from "./deferrals.ts";

const { default: BTree } = sortedBTree;

/** A job that may be served next. */
export interface Candidate {
  readonly job: JobRecord;
  /** Since when (Unix ms) the job stands in the queue, with its priority and its lag counted in. */
  readonly standsSince: number;
}

/** The jobs of a line that have not been handed out yet. */
interface Rest {
  readonly request: string;
  readonly jobs: Iterator<JobRecord>;
}

/** A group of lines. It stands in the queue as its bound, and is split only when that has its turn. */
type Unopened = Pick<LineGroup, "request" | "split">;

/** Hands out the queued jobs in the order in which they are served, and skips those that are known not to fit. */
export class Queue {
  /** The first job of each line, with the rest of its line; or the bound of a group, with the group. */
  readonly #heads = new BTree<Candidate, Rest | Unopened>([], compare);
  readonly #deferrals = new Deferrals<Rest | Unopened>();
  /** The refused jobs, by what they asked for. */
  readonly #refused = new Map<string, JobRecord[]>();
  readonly #lagOf: (job: JobRecord) => number;
  readonly #accessOf: (job: JobRecord) => string;
  #last: { readonly job: JobRecord; readonly rest: Rest } | null = null;

  /**
   * @param lagOf how much later (ms) a job stands in the queue than by its time and priority. It never changes the order
   * of the jobs of one line, and puts no line of a group before its bound.
   * @param accessOf the same for all jobs of a line, and equal for jobs that may use the same nodes. No line of a group
   * has more access than its bound. Where a job does not fit, one with other access may.
   */
  constructor(
    branches: Iterable<QueueBranch>,
    lagOf: (job: JobRecord) => number = () => 0,
    accessOf: (job: JobRecord) => string = () => "",
  ) {
    this.#lagOf = lagOf;
    this.#accessOf = accessOf;
    for (const branch of branches) this.#add(branch);
  }

  /** The job that is served next; null at the end. */
  next(): JobRecord | null {
    if (this.#last !== null) {
      const { rest } = this.#last;
      const next = rest.jobs.next();
      if (next.done !== true) this.#enter(next.value, rest);
    }
    this.#last = null;
    for (;;) {
      for (const [job, rest] of this.#deferrals.release()) this.#enter(job, rest);
      const first = this.#heads.minKey();
      const rest = first === undefined ? undefined : this.#heads.get(first);
      if (first === undefined || rest === undefined) return null;
      this.#heads.delete(first);
      const { job } = first;
      this.#deferrals.delete(job);
      if (this.#isRefused(job, rest) || this.#deferrals.defer(job, rest)) continue;
      if ("jobs" in rest) {
        this.#last = { job, rest };
        return job;
      }
      for (const branch of rest.split()) this.#add(branch);
    }
  }

  /**
   * Says that the last job does not fit. The queue then skips jobs that ask for the same and could not take
   * more from others than this one.
   */
  refuse(): void {
    if (this.#last === null) return;
    const { job, rest } = this.#last;
    const others = (this.#refused.get(rest.request) ?? []).filter((other) => !hasNoLessToTake(job, other));
    this.#refused.set(rest.request, [...others, job]);
  }

  /**
   * Says that the quota of its workspace does not allow the last job. The queue then skips the rest of that job's
   * line.
   */
  pass(): void {
    this.#last = null;
  }

  #isRefused(job: JobRecord, { request }: Rest | Unopened): boolean {
    return this.#refused.get(request)?.some((other) => hasNoLessToTake(other, job)) === true;
  }

  #add(branch: QueueBranch): void {
    const requestOf = (job: JobRecord): string => branch.request + this.#accessOf(job);
    if ("bound" in branch)
      return this.#enter(branch.bound, { request: requestOf(branch.bound), split: branch.split });
    const jobs = branch.jobs()[Symbol.iterator]();
    const first = jobs.next();
    if (first.done !== true) this.#enter(first.value, { request: requestOf(first.value), jobs });
  }

  #enter(job: JobRecord, rest: Rest | Unopened): void {
    if (this.#isRefused(job, rest)) return;
    this.#heads.set({ job, standsSince: standsSince(job) + this.#lagOf(job) }, rest);
    this.#deferrals.add(job);
  }
}

/**
 * For two jobs that ask for the same: whether `job` could have every place that `other` could have. That is so where
 * `job` can preempt all jobs that `other` can preempt (see `isLessUrgent`), and ends no later than `other`. A job
 * that ends early may use places that are kept for others.
 */
function hasNoLessToTake(job: JobRecord, other: JobRecord): boolean {
  return (
    priorityPoints(job.spec.priority) >= priorityPoints(other.spec.priority) &&
    standsSince(job) <= standsSince(other) &&
    (job.spec.maxRunSeconds ?? Infinity) <= (other.spec.maxRunSeconds ?? Infinity)
  );
}

/** Negative where `a` is served before `b`: it stands in the queue for longer, or was submitted first. */
function compare(a: Candidate, b: Candidate): number {
  return a.standsSince - b.standsSince || a.job.id - b.job.id;
}
