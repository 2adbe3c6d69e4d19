import { once } from "node:events";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { z } from "zod";
import { errorMessage } from "../../../runtime/errors.ts";
import {
  assumeResumable,
  buildWorkload,
  declareShortJobs,
  type Workload,
} from "../../../scheduler/simulate/sharing/workload.ts";
import type { Cluster } from "../../../scheduler/simulate/traces/cluster.ts";
import { readTeams } from "../../../scheduler/simulate/traces/teams.ts";
import { describeFault, TraceFault } from "../../../scheduler/simulate/traces/trace-fault.ts";
import type { TraceJob } from "../../../scheduler/simulate/traces/trace-job.ts";
import { sharedData } from "../../machine.ts";
import type { BenchResult } from "../bench.ts";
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
  readonly jobs: readonly TraceJob[];
  readonly cluster: Cluster;
  readonly windowMs: number;
}

/** A policy, with one choice of the resumable jobs. */
export interface Scenario {
  readonly policy: string;
  /** In percent of the jobs. */
  readonly resumable: number;
  /** The seed that chooses them. */
  readonly draw: number;
  /** Users say which jobs are short. */
  readonly declared?: boolean;
}

/** A benchmark that simulates each slice in each scenario. */
interface SliceBench {
  readonly rawFile: string;
  /** A folder with an index.json, and NAME.csv for each slice in it; by default the public traces. */
  readonly traces: string | undefined;
  /** The module of the thread for one run. It gets a workload and a policy, and answers with its metrics. */
  readonly worker: URL;
  readonly scenarios: readonly Scenario[];
  /** Gets the names of the slices, and an event for each metric of each run. */
  readonly summarize: (slices: readonly string[], events: readonly RawEvent[]) => BenchResult;
}

type Metrics = Readonly<Record<string, number | null>>;

export async function runOnSlices({
  rawFile,
  traces,
  worker,
  scenarios,
  summarize,
}: SliceBench): Promise<BenchResult> {
  let slices: readonly Slice[];
  try {
    slices = readSlices(traces ?? join(sharedData, "traces/teams"));
  } catch (error) {
    const advice = "Name a folder of traces with --traces DIR; see docs/scheduling-benchmarks.md#sharing.";
    return { table: `${errorMessage(error)}\n${advice}`, result: {}, failed: true };
  }
  const raw = new RawLog(rawFile);
  const runs = scenarios.flatMap((scenario) => slices.map((slice) => ({ ...slice, ...scenario })));
  const pending = runs.entries();
  const work = async (): Promise<void> => {
    for (const [index, { name, jobs, cluster, windowMs, policy, resumable, draw, declared }] of pending) {
      const asTraced = buildWorkload(assumeResumable(jobs, resumable, draw), cluster, windowMs);
      const workload = declared ? declareShortJobs(asTraced) : asTraced;
      const began = performance.now();
      const metrics = await simulateInThread(worker, workload, policy);
      const seconds = ((performance.now() - began) / 1_000).toFixed(1);
      console.error(
        `${index + 1}/${runs.length} ${name}, ${policy}, ${resumable} %, draw ${draw}: ${seconds} s`,
      );
      for (const [metric, value] of Object.entries(metrics)) {
        if (value !== null) raw.add("stop", { slice: name, policy, resumable, draw, metric, value });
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
    const { jobs } = readWith(join(folder, `${name}.csv`), readTeams);
    const cluster = Array<number>(nodes).fill(gpusPerNode);
    return { name, jobs, cluster, windowMs: days * DAY_MS };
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
