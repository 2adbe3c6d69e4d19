import type { Series } from "./chart.ts";

const PATTERN = /([A-Za-z][\w./-]{0,39})["']?[ \t]*[=:][ \t]*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?![\w.:-])/gi;
const POINTS_MIN = 3;
const LINES_MAX = 6;

/** The metrics that a program prints, such as `loss=0.31` or `"loss": 0.31`: each name with its values in their order. */
export function parseMetrics(log: string): ReadonlyMap<string, readonly number[]> {
  const found = Map.groupBy(log.matchAll(PATTERN), ([, name = ""]) => name);
  return new Map([...found].map(([name, matches]) => [name, matches.map(([, , value]) => Number(value))]));
}

/** Those metrics that change while the program runs, by the count of their values. */
export function linesIn(log: string): readonly Series[] {
  return [...parseMetrics(log)]
    .filter(([, values]) => values.length >= POINTS_MIN && new Set(values).size > 1)
    .slice(0, LINES_MAX)
    .map(([name, values]) => ({ name, points: values.map((value, index) => [index + 1, value] as const) }));
}
