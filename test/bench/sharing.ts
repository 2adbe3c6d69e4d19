import { once } from "node:events";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import { z } from "zod";
import { table } from "../../cli/output/table.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../scheduler/simulate/queue/choices.ts";
import { SHARING_POLICIES, type SharingPolicy } from "../../scheduler/simulate/sharing/compare.ts";
import { SHARING_ROWS, type SharingMetrics } from "../../scheduler/simulate/sharing/metrics.ts";
import { assumeResumable, buildWorkload, type Workload } from "../../scheduler/simulate/sharing/workload.ts";
import { readTeams } from "../../scheduler/simulate/traces/teams.ts";
import { describeFault, TraceFault } from "../../scheduler/simulate/traces/trace-fault.ts";
import { sharedData } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { RawLog, readRawLog, type RawEvent } from "./raw-log.ts";

const DAY_MS = 86_400_000;
const METRICS = SHARING_ROWS.map(([metric]) => metric);
const indexSchema = z
  .record(
    z.string(),
    z.object({ nodes: z.int().min(1), gpusPerNode: z.int().min(1), days: z.number().positive() }),
  )
  .refine((slices) => Object.keys(slices).length > 0, "it names no slice");

interface Slice {
  readonly name: string;
  readonly workload: Workload;
}

/**
 * Delays, idle GPUs and lost work on traces of teams: without and with `preemption: fair`, under Slurm's rules, and
 * under SRSF, which knows all run times. `--traces DIR` names a folder with an index.json, and NAME.csv for each slice in it.
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { traces: { type: "string" } } });
  let slices: readonly Slice[];
  try {
    slices = readSlices(values.traces ?? join(sharedData, "traces/teams"));
  } catch (error) {
    const advice = "Name a folder of traces with --traces DIR; see docs/scheduling-benchmarks.md#sharing.";
    return { table: `${errorMessage(error)}\n${advice}`, result: {}, failed: true };
  }
  const raw = new RawLog(rawFile);
  const runs = slices.flatMap((slice) => SHARING_POLICIES.map((policy) => ({ ...slice, policy })));
  const pending = runs.values();
  const work = async (): Promise<void> => {
    for (const { name, workload, policy } of pending) {
      const began = performance.now();
      const metrics = await simulateInThread(workload, policy);
      console.error(`${name}, ${policy}: ${((performance.now() - began) / 1_000).toFixed(1)} s`);
      for (const metric of METRICS) {
        const value = metrics[metric];
        if (value !== null) raw.add("stop", { slice: name, policy, metric, value });
      }
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  raw.close();
  return summarize(slices, readRawLog(rawFile));
}

function readSlices(folder: string): readonly Slice[] {
  const index = readWith(join(folder, "index.json"), (text) => indexSchema.parse(JSON.parse(text)));
  return Object.entries(index).map(([name, { nodes, gpusPerNode, days }]) => {
    const trace = readWith(join(folder, `${name}.csv`), readTeams);
    const jobs = assumeResumable(trace.jobs, ASSUMED_RESUMABLE_PERCENT);
    const cluster = Array<number>(nodes).fill(gpusPerNode);
    return { name, workload: buildWorkload(jobs, cluster, days * DAY_MS) };
  });
}

function readWith<T>(file: string, parse: (text: string) => T): T {
  try {
    return parse(readFileSync(file, "utf8"));
  } catch (error) {
    if (error instanceof TraceFault) throw new Error(describeFault(file, error), { cause: error });
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : errorMessage(error);
    throw new Error(`cannot read ${file}: ${reason}`, { cause: error });
  }
}

async function simulateInThread(workload: Workload, policy: SharingPolicy): Promise<SharingMetrics> {
  const worker = new Worker(new URL("./sharing/worker.ts", import.meta.url), {
    workerData: { workload, policy },
  });
  const [metrics] = (await once(worker, "message")) as [SharingMetrics];
  return metrics;
}

function summarize(slices: readonly Slice[], events: readonly RawEvent[]): BenchResult {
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
  const rows = [...slices.flatMap(({ name }) => rowsFor(name)), ...rowsFor()];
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
