import { h, type ComponentChild } from "preact";
import type { JoinedCurve } from "./attempt-curves.ts";
import { Chart, type Series } from "./chart.ts";
import { findDivergence, smooth, type Curve } from "./curve.ts";
import { menu } from "./job-log.ts";
import { param } from "./route.ts";

const WEIGHTS = ["off", "0.6", "0.9", "0.99", "0.999"];

export interface MetricLine extends Omit<JoinedCurve, "hasSteps"> {
  readonly name: string;
  readonly isFaded?: boolean;
}

const smoothed = new WeakMap<Curve, { readonly weight: number; readonly curve: Curve }>();

/** The settings of all metric charts on a page. They are in its URL. */
export function chartMenus(): ComponentChild {
  return [
    menu("Scale", ["linear", "log"], param("scale") === "log" ? "log" : "linear"),
    menu("Smoothing", WEIGHTS, String(chosenWeight() || "off")),
  ];
}

/** @param unit of x, such as `step` */
export function metricChart(metric: string, unit: string, lines: readonly MetricLine[]): ComponentChild {
  const xText = (x: number): string => String(Number(x.toFixed(2)));
  const title = `${metric} by ${unit}`;
  const series = lines.map(({ name, curve, repeated, marks, isFaded = false }): Series => {
    const since = findDivergence(curve);
    return {
      name,
      points: curve,
      repeated,
      isFaded,
      // The marks of many lines would hide the lines.
      marks: lines.length <= 8 ? marks : [],
      ...(chosenWeight() > 0 && { smoothed: smoothOnce(curve, chosenWeight()) }),
      ...(since !== undefined && { warning: `since ${unit} ${xText(since)}` }),
    };
  });
  const scale = param("scale") === "log" ? "log" : "fitted";
  return h(Chart, { key: title, title, lines: series, xText, yText: valueText, scale });
}

/** With the six digits that the CLI prints. */
function valueText(value: number): string {
  const rounded = Number(value.toPrecision(6));
  const isExtreme = value !== 0 && (Math.abs(value) < 1e-4 || Math.abs(value) >= 1e7);
  return isExtreme ? rounded.toExponential() : String(rounded);
}

function chosenWeight(): number {
  return Number(WEIGHTS.find((weight) => weight === param("smoothing"))) || 0;
}

function smoothOnce(curve: Curve, weight: number): Curve {
  let known = smoothed.get(curve);
  if (known?.weight !== weight) smoothed.set(curve, (known = { weight, curve: smooth(curve, weight) }));
  return known.curve;
}
