import { costOf } from "../metrics/metric.ts";
import type { JobSummary } from "./job.ts";

/**
 * The trials that have a value, the best first. Trials that were cut short follow those that succeeded or still may,
 * because an early value is no result. NaN comes last. Of equal trials the earlier one is first.
 */
export function rankTrials(trials: Iterable<JobSummary>): readonly JobSummary[] {
  return [...trials]
    .filter((job) => job.reading?.last !== undefined)
    .map((job) => ({ job, tier: tierOf(job), cost: lastCost(job) }))
    .toSorted((a, b) => a.tier - b.tier || a.cost - b.cost || a.job.id - b.job.id)
    .map(({ job }) => job);
}

/** The best of the trials that succeeded with a finite value. */
export function bestTrial(trials: Iterable<JobSummary>): JobSummary | undefined {
  return rankTrials(
    [...trials].filter((job) => job.state.kind === "succeeded" && lastCost(job) < Infinity),
  )[0];
}

function lastCost({ spec: { trial }, reading }: JobSummary): number {
  return trial?.metric && reading?.last ? costOf(reading.last.value, trial.metric) : Infinity;
}

function tierOf(job: JobSummary): number {
  if (lastCost(job) === Infinity) return 2;
  return job.stoppedEarly || job.state.kind === "failed" || job.state.kind === "cancelled" ? 1 : 0;
}
