import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { RankedTrial__Output as RankedTrial } from "../proto/gen/gpumesh/v1/RankedTrial.ts";
import { call } from "./calls.ts";
import { Chart, type Series } from "./chart.ts";
import { rowsIn, textOf } from "./job-usage.ts";
import { wasStopped } from "./trials.ts";
import { short } from "./words.ts";

const CURVES_MAX = 100;
const COLOURED_MAX = 8;
const FILES_PER_READ = 20;

interface Curve {
  /** The trial's state and step when its file was read. */
  readonly version: string;
  readonly readAtMs: number;
  readonly points: Series["points"];
}

/** The metric of a sweep's best trials by step. A file is read again only when its trial has moved on. */
export class LearningCurves {
  readonly #curves = new Map<number, Curve>();

  async readOn(ranking: readonly RankedTrial[]): Promise<void> {
    const readAtMs = ({ jobId }: RankedTrial): number => this.#curves.get(jobId)?.readAtMs ?? 0;
    const stale = ranking
      .slice(0, CURVES_MAX)
      .filter((trial) => {
        const curve = this.#curves.get(trial.jobId);
        return curve?.version !== versionOf(trial) || curve.points.length === 0;
      })
      .toSorted((a, b) => readAtMs(a) - readAtMs(b));
    await Promise.all(
      stale
        .slice(0, FILES_PER_READ)
        .map(async (trial) => this.#curves.set(trial.jobId, await readCurve(trial))),
    );
  }

  view(metric: string, ranking: readonly RankedTrial[]): ComponentChild {
    const lines = ranking.slice(0, CURVES_MAX).map((trial, rank) => ({
      name: `job ${trial.jobId}`,
      points: this.#curves.get(trial.jobId)?.points ?? [],
      isFaded: rank >= COLOURED_MAX || wasStopped(trial),
    }));
    const title = `${metric} by step${ranking.length > CURVES_MAX ? `, best ${CURVES_MAX} trials` : ""}`;
    return h(Chart, { title, lines, xText: String, yText: short });
  }
}

function versionOf({ state, trial }: RankedTrial): string {
  return `${state} ${trial?.step}`;
}

async function readCurve(trial: RankedTrial): Promise<Curve> {
  const { jobId } = trial;
  const attempt = (await call<Job>("GetJob", { jobId })).attempts.findLast(
    ({ startedAtMs }) => startedAtMs > 0,
  );
  const file = attempt && {
    jobId,
    attempt: attempt.number,
    node: attempt.parts[0]?.node,
    path: "usage/metric.csv",
  };
  const rows = file === undefined ? [] : rowsIn(await textOf(file));
  const points = rows.map((row) => [row.get("step") ?? 0, row.get("value") ?? NaN] as const);
  return { version: versionOf(trial), readAtMs: performance.now(), points };
}
