import { table } from "../../cli/output/table.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../scheduler/simulate/queue/choices.ts";
import type { SharingPolicy } from "../../scheduler/simulate/sharing/compare.ts";
import { SHARING_ROWS } from "../../scheduler/simulate/sharing/metrics.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import type { RawEvent } from "./raw-log.ts";
import { effectiveShare, listScenarios, parsePlan, type Plan } from "./sharing/plan.ts";
import { runOnSlices } from "./sharing/slices.ts";

const METRICS = SHARING_ROWS.map(([metric]) => metric);

/**
 * Delays, idle GPUs and lost work on traces of teams: without and with `preemption: fair`, under Slurm's rules
 * without and with a preemptible QOS, and under SRSF, which knows all run times.
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  let plan: Plan;
  try {
    plan = parsePlan(flags);
  } catch (error) {
    return { table: errorMessage(error), result: {}, failed: true };
  }
  return runOnSlices({
    rawFile,
    traces: plan.traces,
    worker: new URL("./sharing/worker.ts", import.meta.url),
    scenarios: listScenarios(plan),
    summarize: (slices, events) => summarize(plan, slices, events),
  });
}

function summarize(
  { policies, resumable }: Plan,
  slices: readonly string[],
  events: readonly RawEvent[],
): BenchResult {
  const means = (policy: SharingPolicy, share: number, slice?: string): Record<string, number | null> => {
    const own = events
      .filter((event) => event["policy"] === policy && event["resumable"] === effectiveShare(policy, share))
      .filter((event) => slice === undefined || event["slice"] === slice);
    const byMetric = Map.groupBy(own, (event) => event["metric"]);
    return Object.fromEntries(METRICS.map((metric) => [metric, mean(byMetric.get(metric) ?? [])]));
  };
  const rowsFor = (slice?: string): readonly (readonly string[])[] =>
    resumable.flatMap((share) =>
      policies.map((policy) => {
        const cells = Object.values(means(policy, share, slice)).map((value) => value?.toFixed(2) ?? "");
        return [slice ?? "mean", `${share} %`, policy, ...cells];
      }),
    );
  const rows = [...slices.flatMap((name) => rowsFor(name)), ...rowsFor()];
  const legend = SHARING_ROWS.map(([metric, title]) => `${metric} = ${title}`);
  const byPolicy = (share: number): object =>
    Object.fromEntries(policies.map((policy) => [policy, means(policy, share)]));
  const byResumable = Object.fromEntries(resumable.map((share) => [share, byPolicy(share)]));
  return {
    table: [...legend, "", table(["slice", "resumable", "policy", ...METRICS], rows)].join("\n"),
    result: { ...byResumable[ASSUMED_RESUMABLE_PERCENT], byResumable },
  };
}

/** A slice without short or wide jobs has no value for them. */
function mean(events: readonly RawEvent[]): number | null {
  const sum = events.reduce((total, event) => total + Number(event["value"]), 0);
  return events.length === 0 ? null : Number((sum / events.length).toFixed(2));
}
