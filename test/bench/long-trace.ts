import { readFileSync } from "node:fs";
import { simulateQueue } from "../../scheduler/simulate/queue/queue.ts";
import { readTrace } from "../../scheduler/simulate/traces/formats.ts";
import type { TraceJob } from "../../scheduler/simulate/traces/trace-job.ts";
import { Random } from "../sim/random.ts";
import type { BenchResult } from "./bench.ts";
import { givenTraces } from "./queue-quality.ts";

const JOB_COUNT = 100_000;
const NODE_COUNT = 1_000;
const GPUS_EACH = 8;
/** The part of the GPUs' time that the jobs ask for. */
const LOAD = 0.9;

/** How long `simulate queue` takes for many jobs on many nodes. They are drawn from Muri's traces, and come at random times. */
export function run(): Promise<BenchResult> {
  const jobs = drawnJobs();
  const cluster = Array.from({ length: NODE_COUNT }, () => GPUS_EACH);
  const begun = performance.now();
  const { finished, avgWaitS } = simulateQueue(jobs, cluster, "gpumesh", "limits");
  const wallS = Math.round((performance.now() - begun) / 1_000);
  return Promise.resolve({
    table: `${finished} of ${JOB_COUNT} jobs on ${NODE_COUNT} nodes in ${wallS} s; they waited ${avgWaitS} s on average`,
    result: { jobs: JOB_COUNT, nodes: NODE_COUNT, finished, avgWaitS, wallS },
    failed: finished < JOB_COUNT,
  });
}

function drawnJobs(): readonly TraceJob[] {
  const given = givenTraces().flatMap((file) => readTrace.muri(readFileSync(file, "utf8")).jobs);
  const gpuMsEach = given.reduce((sum, { gpus, runMs }) => sum + gpus * runMs, 0) / given.length;
  const gapMs = gpuMsEach / (NODE_COUNT * GPUS_EACH * LOAD);
  const random = new Random("42");
  let submitMs = 0;
  return Array.from({ length: JOB_COUNT }, () => {
    submitMs += Math.round(random.around(gapMs));
    return { ...random.pick(given), submitMs };
  });
}
