import type { JobId, PoolId } from "../../model/ids.ts";
import { activeAttempt, isLive, type JobRecord, type JobSummary } from "../../model/job/job.ts";
import { savesItsWork } from "../protection.ts";
import { asInPool, listPools } from "../../model/job/components.ts";

type Jobs = Map<JobId, JobRecord>;

const NO_USERS: ReadonlyMap<string, Jobs> = new Map();

/** The jobs that fair preemption looks at: see `savesItsWork`. A job with components is in each of their pools, by `asInPool`. */
export class SavingIndex {
  readonly #byPool = new Map<PoolId, Map<string, Jobs>>();
  readonly #backfilling: Jobs = new Map();

  /** Only users who have such a job in the pool. */
  byUser(pool: PoolId): ReadonlyMap<string, ReadonlyMap<JobId, JobRecord>> {
    return this.#byPool.get(pool) ?? NO_USERS;
  }

  *inPool(pool: PoolId): Generator<JobRecord> {
    for (const jobs of this.byUser(pool).values()) yield* jobs.values();
  }

  /** Those that started on a reservation. */
  backfilling(): IteratorObject<JobRecord> {
    return this.#backfilling.values();
  }

  move(before: JobSummary | undefined, job: JobSummary): void {
    if (isLive(before) && savesItsWork(before)) this.#delete(before);
    if (isLive(job) && savesItsWork(job)) this.#add(job);
  }

  #add(job: JobRecord): void {
    for (const pool of listPools(job.spec)) {
      const users = this.#byPool.get(pool) ?? new Map<string, Jobs>();
      const jobs = users.get(job.submittedBy) ?? new Map<JobId, JobRecord>();
      this.#byPool.set(pool, users.set(job.submittedBy, jobs.set(job.id, asInPool(job, pool))));
    }
    if (activeAttempt(job)?.backfills !== undefined) this.#backfilling.set(job.id, job);
  }

  #delete({ id, spec, submittedBy }: JobRecord): void {
    for (const users of listPools(spec).map((pool) => this.#byPool.get(pool))) {
      const jobs = users?.get(submittedBy);
      jobs?.delete(id);
      if (jobs?.size === 0) users?.delete(submittedBy);
    }
    this.#backfilling.delete(id);
  }
}
