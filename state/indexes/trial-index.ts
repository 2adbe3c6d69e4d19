import type { JobId } from "../../model/ids.ts";
import { isTerminal, type JobSummary } from "../../model/job/job.ts";
import { bestTrial } from "../../model/job/trial-ranking.ts";
import { costOf } from "../../model/metrics/metric.ts";

/** How many finite values a rung has, and how many of them are strictly better than a new one. */
export interface Standing {
  readonly others: number;
  readonly better: number;
}

/** The jobs of sweeps, by trial. */
export class TrialIndex {
  readonly #newest = new Map<JobId, Map<number, JobSummary>>();
  readonly #open = new Map<JobId, number>();
  readonly #best = new Map<JobId, JobSummary>();
  /** The finite costs at each rung of each sweep, ascending. */
  readonly #rungs = new Map<JobId, number[][]>();

  of(sweep: JobId): ReadonlyMap<number, JobSummary> {
    return this.#newest.get(sweep) ?? new Map<number, JobSummary>();
  }

  open(sweep: JobId): number {
    return this.#open.get(sweep) ?? 0;
  }

  best(sweep: JobId): JobId | undefined {
    return this.#best.get(sweep)?.id;
  }

  standing(sweep: JobId, rung: number, cost: number): Standing {
    const costs = this.#rungs.get(sweep)?.[rung] ?? [];
    return { others: costs.length, better: countBelow(costs, cost) };
  }

  delete(sweep: JobId): void {
    for (const index of [this.#newest, this.#open, this.#best, this.#rungs]) index.delete(sweep);
  }

  move(before: JobSummary | undefined, job: JobSummary): void {
    const { trial } = job.spec;
    if (trial === undefined) return;
    const wasOpen = before !== undefined && !isTerminal(before.state);
    const change = Number(!isTerminal(job.state)) - Number(wasOpen);
    this.#open.set(trial.sweep, this.open(trial.sweep) + change);
    const trials = this.#newest.get(trial.sweep) ?? new Map<number, JobSummary>();
    this.#newest.set(trial.sweep, trials);
    const known = trials.get(trial.index);
    if ((known?.id ?? 0) > job.id) return;
    trials.set(trial.index, job);
    const best = bestTrial([job, this.#best.get(trial.sweep) ?? job]);
    if (best !== undefined) this.#best.set(trial.sweep, best);
    this.#enter(job, known?.reading?.rungs.length ?? 0);
  }

  /** A trial's list of values only grows, also from one of its jobs to the next. */
  #enter({ spec: { trial }, reading }: JobSummary, fromRung: number): void {
    if (trial?.metric === undefined || reading === undefined) return;
    const rungs = this.#rungs.get(trial.sweep) ?? [];
    this.#rungs.set(trial.sweep, rungs);
    for (const [rung, value] of reading.rungs.entries().drop(fromRung)) {
      const cost = costOf(value, trial.metric);
      const costs = (rungs[rung] ??= []);
      if (cost < Infinity) costs.splice(countBelow(costs, cost), 0, cost);
    }
  }
}

function countBelow(ascending: readonly number[], limit: number): number {
  let [low, high] = [0, ascending.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ascending[middle] ?? limit) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
