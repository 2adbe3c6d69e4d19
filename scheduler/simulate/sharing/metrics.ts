import { FreeGpus } from "../queue/free-gpus.ts";
import type { Task, TaskEnd } from "../queue/task.ts";
import type { Workload } from "./workload.ts";

/** A job's delay is its time from submission to end, less its own run time. A mean of no jobs is null. */
export interface SharingMetrics {
  /** The mean delay of jobs that run for less than an hour, in minutes. */
  readonly short: number | null;
  /** The mean delay of wide jobs, in minutes. */
  readonly wide: number | null;
  /** The mean delay of all jobs, in minutes. */
  readonly all: number | null;
  /** The percentage of the cluster's GPU time that waiting jobs could use but for reservations and node borders. */
  readonly idle: number;
  /** The GPU time of saves on notice, restarts and repeated work, as a percentage of the jobs' own. */
  readonly lost: number;
}

/** As users read them. */
export const SHARING_ROWS: readonly (readonly [metric: keyof SharingMetrics, title: string])[] = [
  ["short", "jobs under an hour: mean delay, min"],
  ["wide", "wide jobs: mean delay, min"],
  ["all", "all jobs: mean delay, min"],
  ["idle", "GPU-hours idle through fragments and reservations, %"],
  ["lost", "work lost to preemption, %"],
];

const MINUTE_MS = 60_000;
const SHORT_MS = 60 * MINUTE_MS;
export const WIDE_GPUS = 8;

/** Where every job has `WIDE_GPUS`, only one with several nodes is wide. */
export function isWideByNodes({ tasks }: Workload): boolean {
  return tasks.every(({ job }) => job.gpus >= WIDE_GPUS);
}

export function measureSharing(ends: readonly TaskEnd[], workload: Workload): SharingMetrics {
  const counted = ends.filter(({ task }) => task.job.isWarm !== true);
  const byNodes = isWideByNodes(workload);
  const isWide = ({ task }: TaskEnd): boolean => (byNodes ? task.nodeCount > 1 : task.job.gpus >= WIDE_GPUS);
  const workGpuMs = sum(ends.map(({ task }) => task.job.runMs * task.job.gpus));
  const heldGpuMs = sum(
    ends.flatMap(({ task, attempts }) => attempts.map(({ from, until }) => (until - from) * task.job.gpus)),
  );
  return {
    short: meanDelay(counted.filter(({ task }) => task.job.runMs < SHORT_MS)),
    wide: meanDelay(counted.filter(isWide)),
    all: meanDelay(counted),
    idle: percent(idleGpuMs(ends, workload), sum(workload.cluster) * workload.windowMs),
    lost: percent(heldGpuMs - workGpuMs, workGpuMs),
  };
}

function meanDelay(ends: readonly TaskEnd[]): number | null {
  const delays = ends.map(({ task: { job }, endedAt }) => endedAt - job.submitMs - job.runMs);
  return ends.length === 0 ? null : rounded(sum(delays) / ends.length / MINUTE_MS);
}

/** A task takes its machines (`gpus` is negative), or gives them back. A submission has none. */
interface Change {
  readonly at: number;
  readonly task: Task;
  readonly machines: readonly number[];
  readonly gpus: number;
  readonly waits: boolean;
}

function idleGpuMs(ends: readonly TaskEnd[], { tasks, cluster, windowMs }: Workload): number {
  const submissions = tasks.map((task) => ({
    at: task.job.submitMs,
    task,
    machines: [],
    gpus: 0,
    waits: true,
  }));
  const moves = ends.flatMap(({ task, attempts }) =>
    attempts.flatMap(({ machines, from, until }, index) => [
      { at: from, task, machines, gpus: -task.gpusPerNode, waits: false },
      { at: until, task, machines, gpus: task.gpusPerNode, waits: index < attempts.length - 1 },
    ]),
  );
  const changes: readonly Change[] = [...submissions, ...moves].toSorted((a, b) => a.at - b.at);
  const free = new FreeGpus(cluster);
  const waiting = new Set<Task>();
  let [idle, last] = [0, 0];
  for (const { at, task, machines, gpus, waits } of changes) {
    const now = Math.min(at, windowMs);
    if (now > last) idle += (now - last) * usableGpus(waiting, free);
    last = now;
    free.give(machines, gpus);
    if (waits) waiting.add(task);
    else waiting.delete(task);
  }
  return idle;
}

/** How many free GPUs the waiting tasks could use: first those that fit as they are, then others across node borders. */
function usableGpus(waiting: ReadonlySet<Task>, { free }: FreeGpus): number {
  const unused = new FreeGpus(free);
  const total = sum(free);
  let left = total;
  const misfits: Task[] = [];
  for (const task of waiting) {
    if (task.job.gpus > left) continue;
    const machines = unused.find(task);
    if (machines === null) misfits.push(task);
    else if (unused.take(machines, task.gpusPerNode)) left -= task.job.gpus;
  }
  for (const { job } of misfits) if (job.gpus <= left) left -= job.gpus;
  return total - left;
}

function percent(part: number, whole: number): number {
  return whole > 0 ? rounded((100 * part) / whole) : 0;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function rounded(value: number): number {
  return Math.round(value * 100) / 100;
}
