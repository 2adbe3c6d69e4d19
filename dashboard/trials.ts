import type { RankedTrial__Output as RankedTrial } from "../proto/gen/gpumesh/v1/RankedTrial.ts";
import { short } from "./words.ts";

/** A parameter, the metric, or another value in which trials differ. It is empty where a trial has none. */
export interface Dimension {
  readonly title: string;
  readonly of: (trial: RankedTrial) => string;
}

export function parameterDimensions(trials: readonly RankedTrial[]): readonly Dimension[] {
  const names = new Set(trials.flatMap(({ trial }) => Object.keys(trial?.parameters ?? {})));
  return [...names].map((title) => ({ title, of: ({ trial }) => trial?.parameters[title] ?? "" }));
}

export function metricText({ trial }: Pick<RankedTrial, "trial">): string {
  return trial?.value === undefined ? "" : short(Number(trial.value));
}

export function wasStopped({ state, trial }: RankedTrial): boolean {
  return trial?.stoppedEarly === true || state === "failed" || state === "cancelled";
}

export function isNumber(text: string): boolean {
  return text.trim() !== "" && Number.isFinite(Number(text));
}

/** Numbers come before other texts, such as NaN, in either direction. */
export function compareValues(a: string, b: string, sign = 1): number {
  if (isNumber(a) !== isNumber(b)) return isNumber(a) ? -1 : 1;
  return sign * (isNumber(a) ? Number(a) - Number(b) : a.localeCompare(b));
}

export interface Axis {
  readonly ticks: readonly string[];
  /** From 0 to 1. */
  readonly place: (value: string) => number;
}

const TICK_GAP = 0.08;

/** Texts are evenly spaced. Positive numbers that span a factor of 100 get a logarithmic scale. */
export function axisFor(values: readonly string[]): Axis {
  const sorted = [...new Set(values)].toSorted(compareValues);
  const [first = "", last = ""] = [sorted[0], sorted.at(-1)];
  const isWide = Number(first) > 0 && Number(last) >= 100 * Number(first);
  const numeric = (value: string): number => (isWide ? Math.log(Number(value)) : Number(value));
  const scale = sorted.every(isNumber) ? numeric : (value: string): number => sorted.indexOf(value);
  const length = scale(last) - scale(first);
  const place = (value: string): number => (length === 0 ? 0.5 : (scale(value) - scale(first)) / length);
  const ticks = [first];
  for (const value of sorted) if (place(value) - place(ticks.at(-1) ?? first) >= TICK_GAP) ticks.push(value);
  return { ticks: [...ticks.slice(0, -1), last], place };
}
