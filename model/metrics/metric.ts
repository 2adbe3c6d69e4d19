import { z } from "zod";
import { name, text } from "../schema-words.ts";
import type { Inferred } from "../schemas.ts";
import { OTHER_NAMES_MAX, RUNGS_MAX } from "./limits.ts";

export const METRIC_GOALS = ["minimize", "maximize"] as const;

/** The number by which a sweep ranks its trials. The sweep file's schema describes the properties. */
export const metric = z.object({
  name,
  goal: z.enum(METRIC_GOALS),
  step: name.exactOptional(),
  logDir: text.exactOptional(),
});
export type Metric = Readonly<z.infer<typeof metric>>;

/** Rungs stand at the steps `firstRung`, `firstRung * divisor`, and so on. */
export const earlyStopping = z.object({ firstRung: z.number().positive(), divisor: z.int().min(2) });
export type EarlyStopping = Readonly<z.infer<typeof earlyStopping>>;

/** One report of a trial. */
export interface MetricPoint {
  readonly step: number;
  readonly value: number;
  /** The trial printed no step, so `step` counts the reports of this attempt. */
  readonly isCounted?: true;
}

/** A number as `String` writes it, because JSON has no NaN. */
const value = z.string().max(32);

/** The summary of a learning curve that a node reports and the state keeps. */
export const metricReading = z.object({
  last: z.object({ step: z.number(), value }).exactOptional(),
  /** The value at each rung that the trial has reached, from the first on. */
  rungs: z.array(value).max(RUNGS_MAX),
  /** Without `last`: the metrics that the trial reported instead. */
  otherNames: z.array(name).max(OTHER_NAMES_MAX).exactOptional(),
});
export type MetricReading = Inferred<typeof metricReading>;

/** Lower is better. A value that is not finite costs Infinity under either goal. */
export function costOf(written: string, { goal }: Pick<Metric, "goal">): number {
  const number = Number(written);
  if (!Number.isFinite(number)) return Infinity;
  return goal === "minimize" ? number : -number;
}

/** @param rung from 0 */
export function stepOfRung({ firstRung, divisor }: EarlyStopping, rung: number): number {
  // Unlike `**`, a product is rounded alike by every engine.
  let step = firstRung;
  for (let below = 0; below < rung; below++) step *= divisor;
  return step;
}
