import { SHORT_MS_MAX } from "../../../model/job/short-job.ts";
import { couldRun, type Task } from "../queue/task.ts";
import type { Cluster } from "../traces/cluster.ts";
import type { SaveHabit, TraceJob } from "../traces/trace-job.ts";
import { findPeriod, type Period } from "./period.ts";

/** The workload that all policies of a comparison run. */
export interface Workload {
  /** Those that fit into the empty cluster, by submission. */
  readonly tasks: readonly Task[];
  readonly cluster: Cluster;
  /** Idle GPUs count in this period. */
  readonly period: Period;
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

/** @param windowMs the length of the period from the first submission, if it is known */
export function buildWorkload(jobs: readonly TraceJob[], cluster: Cluster, windowMs?: number): Workload {
  const widest = Math.max(...cluster);
  const tasks = jobs.map((job) => buildTask(job, widest)).filter((task) => couldRun(task, cluster));
  const capacity = cluster.reduce((sum, gpus) => sum + gpus, 0);
  const period =
    windowMs === undefined
      ? findPeriod(
          tasks.map(({ job }) => job),
          capacity,
        )
      : { fromMs: 0, untilMs: windowMs };
  return { tasks, cluster, period };
}

/** The user of each job under an hour says so: by a time limit, and on Slurm also by the preempting QOS. */
export function declareShortJobs(workload: Workload): Workload {
  // The mesh gets a limit with the time for a restart, and one second more.
  const hourMs = SHORT_MS_MAX - COSTS.restartMs - 1_000;
  const declare = (task: Task): Task => ({
    ...task,
    isDeclaredShort: true,
    limitMs: Math.min(task.limitMs ?? Infinity, Math.max(task.job.runMs, hourMs)),
  });
  return {
    ...workload,
    tasks: workload.tasks.map((task) => (task.job.runMs < SHORT_MS_MAX ? declare(task) : task)),
  };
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
