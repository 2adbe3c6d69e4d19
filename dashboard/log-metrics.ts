import type { MetricPoint } from "../model/metrics/metric.ts";
import { countMetricNames, OutputReader } from "../model/metrics/output-reader.ts";

export interface Curve {
  readonly name: string;
  /** Reports are counted unless each has a step of its own. */
  readonly unit: "epoch" | "step" | "report";
  readonly points: readonly (readonly [x: number, y: number])[];
}

const CURVES_MAX = 12;
const COUNTER = /^(?:epoch|(?:global_)?step|iter(?:ation)?)$/i;

/** The metrics that change in a program's output, read as a sweep reads them. */
export function findCurves(output: string): readonly Curve[] {
  return [...countMetricNames(output)]
    .filter(([name, times]) => times > 1 && !COUNTER.test(name))
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, CURVES_MAX)
    .map(([name]) => readCurve(name, output))
    .filter(({ points }) => points.some(([, value]) => value !== points[0]?.[1]));
}

function readCurve(name: string, output: string): Curve {
  const reports: MetricPoint[] = [];
  const reader = new OutputReader({ name }, (point) => void reports.push(point));
  reader.push(output);
  if (reader.pending !== undefined) reports.push(reader.pending);
  const hasSteps = reports.every(
    ({ step, isCounted }, nth) => !isCounted && step > (reports[nth - 1]?.step ?? -1),
  );
  const counter = new RegExp(String.raw`\bepoch\W{1,5}0*${reports.at(-1)?.step}\b`, "i").test(output)
    ? "epoch"
    : "step";
  const points = reports.map(({ step, value }, nth) => [hasSteps ? step : nth + 1, value] as const);
  return {
    name,
    unit: hasSteps ? counter : "report",
    points: points.filter(([, value]) => Number.isFinite(value)),
  };
}
