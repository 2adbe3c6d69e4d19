import { table } from "../../cli/output/table.ts";
import { SHARING_POLICIES, type SharingPolicy } from "../../scheduler/simulate/sharing/compare.ts";
import { SHARING_ROWS } from "../../scheduler/simulate/sharing/metrics.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import type { RawEvent } from "./raw-log.ts";
import { runOnSlices } from "./sharing/slices.ts";

const METRICS = SHARING_ROWS.map(([metric]) => metric);

/**
 * Delays, idle GPUs and lost work on traces of teams: without and with `preemption: fair`, under Slurm's rules, and
 * under SRSF, which knows all run times.
 */
export function run(args: BenchArguments): Promise<BenchResult> {
  const worker = new URL("./sharing/worker.ts", import.meta.url);
  return runOnSlices(args, { worker, policies: SHARING_POLICIES, summarize });
}

function summarize(slices: readonly string[], events: readonly RawEvent[]): BenchResult {
  const means = (policy: SharingPolicy, slice?: string): Record<string, number | null> => {
    const own = events.filter(
      (event) => event["policy"] === policy && (slice ?? event["slice"]) === event["slice"],
    );
    const byMetric = Map.groupBy(own, (event) => event["metric"]);
    return Object.fromEntries(METRICS.map((metric) => [metric, mean(byMetric.get(metric) ?? [])]));
  };
  const rowsFor = (slice?: string): readonly (readonly string[])[] =>
    SHARING_POLICIES.map((policy) => {
      const cells = Object.values(means(policy, slice)).map((value) => value?.toFixed(2) ?? "");
      return [slice ?? "mean", policy, ...cells];
    });
  const rows = [...slices.flatMap((name) => rowsFor(name)), ...rowsFor()];
  const legend = SHARING_ROWS.map(([metric, title]) => `${metric} = ${title}`);
  return {
    table: [...legend, "", table(["slice", "policy", ...METRICS], rows)].join("\n"),
    result: Object.fromEntries(SHARING_POLICIES.map((policy) => [policy, means(policy)])),
  };
}

/** A slice without short or wide jobs has no value for them. */
function mean(events: readonly RawEvent[]): number | null {
  const sum = events.reduce((total, event) => total + Number(event["value"]), 0);
  return events.length === 0 ? null : Number((sum / events.length).toFixed(2));
}
