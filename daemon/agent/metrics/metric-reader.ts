import { PatternReader } from "../../../runtime/pattern-reader.ts";
import type { Metric, MetricPoint } from "../../../model/metrics/metric.ts";
import { isPattern, OutputReader } from "../../../model/metrics/output-reader.ts";

/** The daemon does nothing else meanwhile. */
const SEARCH_MS_MAX = 100;

export type MetricReader = Pick<OutputReader, "push" | "end" | "pending" | "otherNames">;

/** Reads a metric by its name or its pattern. A pattern's step comes from the line of its match. */
export function metricReader(metric: Metric, onPoint: (point: MetricPoint) => void): MetricReader {
  if (!isPattern(metric.name)) return new OutputReader(metric, onPoint);
  const named = new OutputReader({ ...metric, name: "matched" }, onPoint);
  const matches = new PatternReader(
    new RegExp(metric.name),
    ({ value, line }) => named.push(`matched=${value} ${line}\n`),
    SEARCH_MS_MAX,
  );
  return {
    push: (text) => matches.push(text),
    end: () => (matches.end(), named.end()),
    get pending() {
      return named.pending;
    },
    otherNames: named.otherNames,
  };
}
