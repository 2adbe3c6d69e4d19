import { couldRun, type Task } from "../queue/task.ts";
import type { Cluster } from "../traces/cluster.ts";
import type { SaveHabit, TraceJob } from "../traces/trace-job.ts";

/** The workload that all policies of a comparison run. */
export interface Workload {
  /** Those that fit into the empty cluster, by submission. */
  readonly tasks: readonly Task[];
  readonly cluster: Cluster;
  /** For how long from the first submission idle GPUs are counted, in ms. */
  readonly windowMs: number;
}

/** The costs of a preemption, in ms. A first start costs nothing. */
export const COSTS = { saveEveryMs: 1_800_000, saveMs: 60_000, restartMs: 90_000 } as const;

/** Chooses the resumable jobs at random, alike for one seed. Half of them save on notice, the others on a timer. */
export function assumeResumable(jobs: readonly TraceJob[], percent: number, seed = 1): readonly TraceJob[] {
  const draw = seededDraws(seed);
  return jobs.map((job) => {
    // The benchmark's goals were set with three draws for each job.
    const [resumable, notice] = [draw(), draw(), draw()];
    const habit: SaveHabit =
      notice < 0.5 ? { kind: "notice" } : { kind: "timer", everyMs: COSTS.saveEveryMs };
    return { ...job, saves: resumable < percent / 100 ? habit : { kind: "never" } };
  });
}

/** @param windowMs by default until the last submission, or as long as the work needs on all GPUs if that is longer */
export function buildWorkload(jobs: readonly TraceJob[], cluster: Cluster, windowMs?: number): Workload {
  const widest = Math.max(...cluster);
  const tasks = jobs.map((job) => buildTask(job, widest)).filter((task) => couldRun(task, cluster));
  const workMs = tasks.reduce((sum, { job }) => sum + job.runMs * job.gpus, 0);
  const capacity = cluster.reduce((sum, gpus) => sum + gpus, 0);
  const lastSubmitMs = tasks.at(-1)?.job.submitMs ?? 0;
  return { tasks, cluster, windowMs: windowMs ?? Math.max(lastSubmitMs, workMs / capacity) };
}

/** A job keeps its number of nodes, unless it needs more of these machines. Each node has an equal part. */
function buildTask(job: TraceJob, widest: number): Task {
  const { saves = { kind: "never" }, nodes = 1, limitMs, runMs } = job;
  const nodeCount = Math.max(Math.min(nodes, job.gpus), Math.ceil(job.gpus / widest));
  const gpusPerNode = Math.ceil(job.gpus / nodeCount);
  return {
    job: { ...job, gpus: nodeCount * gpusPerNode, startMs: 0 },
    nodeCount,
    gpusPerNode,
    // Recorded jobs overrun their limit by their grace period, or over several attempts.
    limitMs: limitMs === null ? null : Math.max(limitMs + COSTS.restartMs, runMs),
    hasCheckpoint: saves.kind !== "never",
    savesOnNotice: saves.kind === "notice",
    ...(saves.kind === "notice" && { saveMs: COSTS.saveMs }),
    checkpointEveryMs: saves.kind === "timer" ? saves.everyMs : Infinity,
    restartMs: COSTS.restartMs,
  };
}

/** Numbers from 0 to 1: a linear congruential generator, whose output is mixed once more. */
function seededDraws(seed: number): () => number {
  let state = 7_919 * seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    const mixed = Math.imul(state ^ (state >>> 15), 2_246_822_519) >>> 0;
    return mixed / 2 ** 32;
  };
}
