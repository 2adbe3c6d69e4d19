import { once } from "node:events";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import { z } from "zod";
import { errorMessage } from "../../../runtime/errors.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../../scheduler/simulate/queue/choices.ts";
import {
  assumeResumable,
  buildWorkload,
  type Workload,
} from "../../../scheduler/simulate/sharing/workload.ts";
import { readTeams } from "../../../scheduler/simulate/traces/teams.ts";
import { describeFault, TraceFault } from "../../../scheduler/simulate/traces/trace-fault.ts";
import { sharedData } from "../../machine.ts";
import type { BenchArguments, BenchResult } from "../bench.ts";
import { RawLog, readRawLog, type RawEvent } from "../raw-log.ts";

const DAY_MS = 86_400_000;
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

/** A benchmark that simulates each slice under each policy. */
interface SliceBench {
  /** The module of the thread for one run. It gets a workload and a policy, and answers with its metrics. */
  readonly worker: URL;
  readonly policies: readonly string[];
  /** Gets the names of the slices, and an event for each metric of each run. */
  readonly summarize: (slices: readonly string[], events: readonly RawEvent[]) => BenchResult;
}

type Metrics = Readonly<Record<string, number | null>>;

/** `--traces DIR` names a folder with an index.json, and NAME.csv for each slice in it. */
export async function runOnSlices(
  { rawFile, flags }: BenchArguments,
  { worker, policies, summarize }: SliceBench,
): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { traces: { type: "string" } } });
  let slices: readonly Slice[];
  try {
    slices = readSlices(values.traces ?? join(sharedData, "traces/teams"));
  } catch (error) {
    const advice = "Name a folder of traces with --traces DIR; see docs/scheduling-benchmarks.md#sharing.";
    return { table: `${errorMessage(error)}\n${advice}`, result: {}, failed: true };
  }
  const raw = new RawLog(rawFile);
  const runs = slices.flatMap((slice) => policies.map((policy) => ({ ...slice, policy })));
  const pending = runs.values();
  const work = async (): Promise<void> => {
    for (const { name, workload, policy } of pending) {
      const began = performance.now();
      const metrics = await simulateInThread(worker, workload, policy);
      console.error(`${name}, ${policy}: ${((performance.now() - began) / 1_000).toFixed(1)} s`);
      for (const [metric, value] of Object.entries(metrics)) {
        if (value !== null) raw.add("stop", { slice: name, policy, metric, value });
      }
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  raw.close();
  const names = slices.map(({ name }) => name);
  return summarize(names, readRawLog(rawFile));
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

async function simulateInThread(module: URL, workload: Workload, policy: string): Promise<Metrics> {
  const worker = new Worker(module, { workerData: { workload, policy } });
  const [metrics] = (await once(worker, "message")) as [Metrics];
  return metrics;
}
