import { kindOf } from "../../model/queueing/need.ts";
import type { JobSummary } from "../../model/job/job.ts";
import { isSidecar } from "../../model/job/components.ts";

type Job = Pick<JobSummary, "spec" | "submittedBy">;

interface Sum {
  readonly jobs: number;
  /** Of `logOf` their times. */
  readonly logs: number;
  readonly meanMs: number;
}

/** Logarithms are whole multiples of this part, so that a sum is exact in any order. */
const LOG_SCALE = 2 ** 28;
const logOf = (seconds: number): number => Math.round(Math.log1p(seconds) * LOG_SCALE);

/** How long the jobs of each kind ran that have succeeded. */
export class DurationIndex {
  readonly #sums = new Map<string, Sum>();
  readonly #onChange: (kind: string) => void;

  /** @param onChange is called after the mean of a kind may have changed */
  constructor(onChange: (kind: string) => void = () => {}) {
    this.#onChange = onChange;
  }

  /**
   * The geometric mean (ms) over jobs of the same kind; null if none has succeeded. One run of a month among trials of
   * minutes would decide the ordinary mean.
   */
  meanOf(job: Job): number | null {
    return this.#sums.get(kindOf(job))?.meanMs ?? null;
  }

  move(before: JobSummary | undefined, job: JobSummary | undefined): void {
    const [past, present] = [
      before === undefined ? null : secondsOf(before),
      job === undefined ? null : secondsOf(job),
    ];
    if (past === present) return;
    if (before !== undefined && past !== null) this.#add(kindOf(before), -1, -logOf(past));
    if (job !== undefined && present !== null) this.#add(kindOf(job), 1, logOf(present));
  }

  #add(kind: string, moreJobs: number, moreLogs: number): void {
    const before = this.#sums.get(kind) ?? { jobs: 0, logs: 0 };
    const [jobs, logs] = [before.jobs + moreJobs, before.logs + moreLogs];
    if (jobs === 0) this.#sums.delete(kind);
    else
      this.#sums.set(kind, { jobs, logs, meanMs: Math.round(Math.expm1(logs / jobs / LOG_SCALE)) * 1_000 });
    this.#onChange(kind);
  }
}

/** How long the ranks of the succeeded job ran, in all its attempts; null for any other job. */
function secondsOf(job: JobSummary): number | null {
  const { state, used } = job;
  return state.kind === "succeeded" && used !== undefined && !isSidecar(job) ? used.runSeconds : null;
}
