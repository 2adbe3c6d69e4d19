import sortedBTree from "sorted-btree";
import { isSidecar } from "../../model/job/components.ts";
import { isLive, type JobSummary } from "../../model/job/job.ts";
import { gpusNeeded } from "../../model/queueing/need.ts";
import { memoize } from "../../model/memoize.ts";

const { default: BTree } = sortedBTree;

/** An estimate comes from so many jobs. */
export const RECENT_JOBS = 20;
/** An estimate of nothing would cancel any time limit. */
const RUN_SECONDS_MIN = 60;

type Job = Pick<JobSummary, "spec" | "submittedBy">;

/** A job that has ended. */
interface Run {
  readonly id: number;
  /** Unix ms. */
  readonly endedAt: number;
  /** How long its ranks ran, in all its attempts. */
  readonly seconds: number;
}

/** How long each user's jobs have run, however they ended. */
export class DurationIndex {
  /** By `keysOf`. */
  readonly #runs = new Map<string, Runs>();

  /** The typical run time (ms) of the user's recent jobs of this size, or else of any size; null if none has ended. */
  meanOf(job: Job): number | null {
    const [ofSize, ofUser] = keysOf(job);
    return (this.#runs.get(ofSize) ?? this.#runs.get(ofUser))?.meanMs ?? null;
  }

  move(before: JobSummary | undefined, job: JobSummary | undefined): void {
    if (before !== undefined) this.#edit("delete", before);
    if (job !== undefined) this.#edit("add", job);
  }

  #edit(action: "add" | "delete", job: JobSummary): void {
    const run = runOf(job);
    if (run === null) return;
    for (const key of keysOf(job)) {
      const runs = this.#runs.getOrInsertComputed(key, () => new Runs());
      runs[action](run);
      if (runs.isEmpty) this.#runs.delete(key);
    }
  }
}

class Runs {
  readonly #newestFirst = new BTree<Run, undefined>([], (a, b) => b.endedAt - a.endedAt || b.id - a.id);
  /** Computed on first use after a change. */
  #meanMs: number | null = null;

  get isEmpty(): boolean {
    return this.#newestFirst.isEmpty;
  }

  /** The geometric mean: one run of a month among trials of minutes would decide the ordinary one. */
  get meanMs(): number {
    if (this.#meanMs !== null) return this.#meanMs;
    const recent = Iterator.from(this.#newestFirst.keys()).take(RECENT_JOBS).toArray();
    const logs = recent.reduce((sum, { seconds }) => sum + Math.log1p(seconds), 0);
    return (this.#meanMs = Math.max(RUN_SECONDS_MIN, Math.round(Math.expm1(logs / recent.length))) * 1_000);
  }

  add(run: Run): void {
    this.#newestFirst.set(run, undefined);
    this.#meanMs = null;
  }

  delete(run: Run): void {
    this.#newestFirst.delete(run);
    this.#meanMs = null;
  }
}

const keysOf = memoize(({ spec, submittedBy }: Job): readonly [ofSize: string, ofUser: string] => [
  `${gpusNeeded(spec)} ${submittedBy}`,
  `any ${submittedBy}`,
]);

/** Null for a job that has not ended, or whose ranks never started. */
function runOf(job: JobSummary): Run | null {
  const { id, used, history } = job;
  if (isLive(job) || used === undefined || isSidecar(job)) return null;
  const { startedAt = null, endedAt = 0 } = history.at(-1) ?? {};
  return startedAt === null && used.runSeconds === 0 ? null : { id, endedAt, seconds: used.runSeconds };
}
