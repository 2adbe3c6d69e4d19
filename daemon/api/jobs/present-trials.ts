import { activeAttempt, type JobSummary } from "../../../model/job/job.ts";
import { hasTrialsLeft, type Sweep as SweepRecord } from "../../../model/job/sweep.ts";
import { bestTrial, rankTrials } from "../../../model/job/trial-ranking.ts";
import { parseMetricReading } from "../../../model/schemas.ts";
import type { Sweep } from "../../../proto/gen/gpumesh/v1/Sweep.ts";
import type { Trial } from "../../../proto/gen/gpumesh/v1/Trial.ts";
import type { ApiContext } from "../api-context.ts";
import { publicName } from "../../../model/job/default-name.ts";

export const RANKED_MAX = 1_000;

/** Null for a job that is no trial. */
export function presentTrial({ spec: { trial }, reading, stoppedEarly }: JobSummary): Trial | null {
  if (trial === undefined) return null;
  const texts = Object.entries(trial.parameters).map(([name, value]) => [name, String(value)] as const);
  return {
    sweepId: trial.sweep,
    index: trial.index,
    parameters: Object.fromEntries(texts),
    ...reading?.last,
    ...(stoppedEarly && { stoppedEarly }),
  };
}

/** The job with the value in its node's last heartbeat, which is newer than that in the state. */
export function withLiveReading(job: JobSummary, activityOf: ApiContext["activityOf"]): JobSummary {
  const attempt = activeAttempt(job);
  const head = attempt?.parts[0];
  const json = attempt && head && activityOf(head.node, job.id, attempt.number)?.readingJson;
  const parsed = json ? parseMetricReading(json) : null;
  return parsed?.kind === "value" ? { ...job, reading: parsed.value } : job;
}

/** The holder of a sweep. A sweep that has submitted all its trials has no hold of its own: each queued trial has one. */
export function findHolder(sweep: SweepRecord, trials: Iterable<JobSummary>): string | undefined {
  if (sweep.held !== undefined || hasTrialsLeft(sweep)) return sweep.held?.by;
  const queued = [...trials].filter(({ state }) => state.kind === "queued");
  return queued.every(({ held }) => held !== undefined) ? queued[0]?.held?.by : undefined;
}

/** The results so far of a sweep that has a metric. */
export function presentResults(
  trials: readonly JobSummary[],
  ranked: number,
): Pick<Sweep, "stoppedEarly" | "bestJobId" | "warning" | "ranking"> {
  const best = bestTrial(trials);
  const warning = trials.some((job) => job.reading?.last)
    ? undefined
    : trials
        .values()
        .map(describeMissingMetric)
        .find((text) => text !== "");
  const ranking = ranked > 0 ? rankTrials(trials).slice(0, Math.min(ranked, RANKED_MAX)) : [];
  return {
    stoppedEarly: trials.filter((job) => job.stoppedEarly && job.state.kind === "cancelled").length,
    ...(best && { bestJobId: best.id }),
    ...(warning && { warning }),
    ranking: ranking.map((job) => ({
      jobId: job.id,
      name: publicName(job.spec),
      state: job.state.kind,
      trial: presentTrial(job),
    })),
  };
}

/** Empty unless the job is a trial that succeeded without reporting its sweep's metric. */
export function describeMissingMetric({ id, spec, state, reading }: JobSummary): string {
  const name = spec.trial?.metric?.name;
  if (name === undefined || state.kind !== "succeeded" || reading === undefined || reading.last) return "";
  const { otherNames = [] } = reading;
  const instead = otherNames.length === 0 ? "" : `, only ${otherNames.join(", ")}`;
  const source = spec.component
    ? `. Only component ${spec.component.name} is read, the first that is no server: list the one that prints ${name} first`
    : "";
  return `job ${id} reported no ${name}${instead}: correct the metric's name, or print a line such as ${name}=0.31${source}`;
}
