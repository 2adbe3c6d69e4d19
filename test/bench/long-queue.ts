import type { DurationRule } from "../../scheduler/simulate/queue/choices.ts";
import { simulateQueue } from "../../scheduler/simulate/queue/queue.ts";
import { USUAL_START_MS, type TraceJob } from "../../scheduler/simulate/traces/trace-job.ts";
import { Random } from "../sim/random.ts";
import type { BenchResult } from "./bench.ts";

const [FEW, MANY] = [500, 2_000];
const CLUSTER = Array.from({ length: 8 }, () => 8);
const GOAL = 6;

/** How the CPU time of `simulate queue` grows with the number of unlike jobs that one user submits at once to 64 GPUs. */
export function run(): Promise<BenchResult> {
  const rows = (["limits", "unknown"] as const).map((durations) => {
    // Otherwise the short run would pay for the compiler, and flatter the ratio.
    cpuSeconds(MANY, durations);
    const [fewS, manyS] = [cpuSeconds(FEW, durations), cpuSeconds(MANY, durations)];
    return { durations, fewS, manyS, ratio: Number((manyS / fewS).toFixed(1)) };
  });
  const lines = rows.map(
    ({ durations, fewS, manyS, ratio }) =>
      `--durations ${durations}: ${MANY} jobs in ${manyS} s, ${FEW} in ${fewS} s; ratio ${ratio} (goal: ${GOAL})`,
  );
  return Promise.resolve({ table: lines.join("\n"), result: { rows } });
}

function cpuSeconds(count: number, durations: DurationRule): number {
  const jobs = unlikeJobs(count);
  const before = process.cpuUsage();
  simulateQueue(jobs, CLUSTER, "gpumesh", durations);
  const { user, system } = process.cpuUsage(before);
  return Number(((user + system) / 1e6).toFixed(2));
}

/** Run times are spread evenly on a log scale, from one minute to a thousand. */
function unlikeJobs(count: number): readonly TraceJob[] {
  const random = new Random("42");
  return Array.from({ length: count }, () => ({
    name: random.pick(["bert", "dqn", "gpt", "llama", "resnet", "unet", "vgg", "vit"]),
    user: "alice",
    gpus: random.pick([1, 1, 1, 1, 2, 2, 4, 8, 16]),
    submitMs: 0,
    runMs: Math.round(60 * 1_000 ** random.next()) * 1_000,
    limitMs: null,
    startMs: USUAL_START_MS,
  }));
}
