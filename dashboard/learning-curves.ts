import type { ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { RankedTrial__Output as RankedTrial } from "../proto/gen/gpumesh/v1/RankedTrial.ts";
import { joinAttempts, type AttemptCurve } from "./attempt-curves.ts";
import { call } from "./calls.ts";
import { rowsIn, textOf } from "./job-usage.ts";
import { metricChart } from "./metric-chart.ts";
import { wasStopped } from "./trials.ts";

const CURVES_MAX = 100;
const COLOURED_MAX = 8;
const TRIALS_PER_READ = 20;

interface TrialCurve {
  /** The trial's state and reading when its files were read. */
  readonly version: string;
  readonly readAtMs: number;
  readonly attempts: readonly (AttemptCurve & { readonly isFinal: boolean })[];
}

/** The metric of a sweep's best trials by step. Files are read again only when their trial has moved on. */
export class LearningCurves {
  readonly #curves = new Map<number, TrialCurve>();

  async readOn(ranking: readonly RankedTrial[]): Promise<void> {
    const readAtMs = ({ jobId }: RankedTrial): number => this.#curves.get(jobId)?.readAtMs ?? 0;
    const stale = ranking
      .slice(0, CURVES_MAX)
      .filter((trial) => {
        const curve = this.#curves.get(trial.jobId);
        return (
          curve?.version !== versionOf(trial) || curve.attempts.every(({ values }) => values.length === 0)
        );
      })
      .toSorted((a, b) => readAtMs(a) - readAtMs(b));
    await Promise.all(stale.slice(0, TRIALS_PER_READ).map((trial) => this.#read(trial)));
  }

  view(metric: string, ranking: readonly RankedTrial[]): ComponentChild {
    const lines = ranking.slice(0, CURVES_MAX).map((trial, rank) => ({
      name: `job ${trial.jobId}`,
      ...joinAttempts(withReading(this.#curves.get(trial.jobId)?.attempts ?? [], trial)),
      isFaded: ranking.length > COLOURED_MAX && (rank >= COLOURED_MAX || wasStopped(trial)),
    }));
    const best = ranking.length > CURVES_MAX ? ` of the best ${CURVES_MAX} trials` : "";
    return metricChart(metric + best, "step", lines);
  }

  async #read(trial: RankedTrial): Promise<void> {
    const { jobId } = trial;
    const started = (await call<Job>("GetJob", { jobId })).attempts.filter(
      ({ startedAtMs }) => startedAtMs > 0,
    );
    const attempts: TrialCurve["attempts"][number][] = [];
    for (const { number, parts, outcome, resumedFromMs } of started) {
      const label = `attempt ${number}`;
      const known = this.#curves.get(jobId)?.attempts.find((one) => one.label === label && one.isFinal);
      if (known !== undefined) {
        attempts.push(known);
        continue;
      }
      const rows = rowsIn(
        await textOf({ jobId, attempt: number, node: parts[0]?.node, path: "usage/metric.csv" }),
      );
      const steps = rows.map((row) => row.get("step") ?? 0);
      const values = rows.map((row) => row.get("value") ?? NaN);
      // A trial that prints no steps has its reports counted from 1 in each attempt.
      const before = resumedFromMs > 0 && steps[0] === 1 ? (attempts.at(-1)?.steps?.at(-1) ?? 0) : 0;
      const isFinal = outcome !== "" && rows.length > 0;
      attempts.push({ label, steps: rising(steps).map((step) => before + step), values, saves: [], isFinal });
    }
    this.#curves.set(jobId, { version: versionOf(trial), readAtMs: performance.now(), attempts });
  }
}

function versionOf({ state, trial }: RankedTrial): string {
  return `${state} ${trial?.step} ${trial?.value}`;
}

/** A step that goes back, as a counter within an epoch does, is drawn at the highest so far. */
function rising(steps: readonly number[]): readonly number[] {
  let highest = -Infinity;
  return steps.map((step) => (highest = Math.max(highest, step)));
}

/** Ends the curve with the value that the table and the CLI show, which may be newer than the file. */
function withReading(attempts: readonly AttemptCurve[], { trial }: RankedTrial): readonly AttemptCurve[] {
  const last = attempts.findLast(({ values }) => values.length > 0);
  const value = Number(trial?.value);
  if (last === undefined || trial?.value === undefined || Object.is(last.values.at(-1), value))
    return attempts;
  const steps = rising([...(last.steps ?? []), trial.step ?? 0]);
  return attempts.map((one) => (one === last ? { ...one, steps, values: [...one.values, value] } : one));
}
