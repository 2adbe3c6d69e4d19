import { FreeGpus } from "../queue/free-gpus.ts";
import { needsAtLeast, type Task, type TaskEnd } from "../queue/task.ts";
import { median } from "./median.ts";
import type { Workload } from "./workload.ts";

/** Means and medians in minutes; null for no jobs. A job's delay is its time from submission to end, less its own run time. */
export interface Delays {
  /** Jobs that run for less than an hour. */
  readonly short: number | null;
  readonly shortMedian: number | null;
  readonly wide: number | null;
  readonly wideMedian: number | null;
  readonly all: number | null;
  readonly allMedian: number | null;
  /** The longest delay of any job, in hours. */
  readonly longest: number | null;
}

export interface SharingMetrics extends Delays {
  /** The percentage of the cluster's GPU time that waiting jobs could use but for reservations and node borders. */
  readonly idle: number;
  /** The GPU time of saves on notice, restarts and repeated work, as a percentage of the jobs' own. */
  readonly lost: number;
}

/** As users read them. */
export const SHARING_ROWS: readonly (readonly [metric: keyof SharingMetrics, title: string])[] = [
  ["short", "jobs under an hour: mean delay, min"],
  ["shortMedian", "jobs under an hour: median delay, min"],
  ["wide", "wide jobs: mean delay, min"],
  ["wideMedian", "wide jobs: median delay, min"],
  ["all", "all jobs: mean delay, min"],
  ["allMedian", "all jobs: median delay, min"],
  ["longest", "all jobs: longest delay, h"],
  ["idle", "GPU-hours idle through fragments and reservations, %"],
  ["lost", "work lost to preemption, %"],
];

const MINUTE_MS = 60_000;
const SHORT_MS = 60 * MINUTE_MS;
export const WIDE_GPUS = 8;

/** Where every job has `WIDE_GPUS`, only one with several nodes is wide. */
export function isWideByNodes({ tasks }: Workload): boolean {
  return tasks.every(({ job }) => job.isWarm === true || job.gpus >= WIDE_GPUS);
}

export function measureSharing(ends: readonly TaskEnd[], workload: Workload): SharingMetrics {
  const { cluster, period } = workload;
  const delays = ends.map(({ task, endedAt }) => ({
    task,
    ms: endedAt - task.job.submitMs - task.job.runMs,
  }));
  const workGpuMs = sum(ends.map(({ task }) => task.job.runMs * task.job.gpus));
  const heldGpuMs = sum(
    ends.flatMap(({ task, attempts }) => attempts.map(({ from, until }) => (until - from) * task.job.gpus)),
  );
  return {
    ...summarizeDelays(delays, workload),
    idle: percent(idleGpuMs(ends, workload), sum(cluster) * (period.untilMs - period.fromMs)),
    lost: percent(heldGpuMs - workGpuMs, workGpuMs),
  };
}

/** The delays that the same jobs really had; null if the trace has none. */
export function measureRecorded(workload: Workload): Delays | null {
  const delays = workload.tasks.flatMap((task) => {
    const ms = task.job.recordedDelayMs;
    return ms === undefined ? [] : [{ task, ms }];
  });
  return delays.length === 0 ? null : summarizeDelays(delays, workload);
}

interface Delay {
  readonly task: Task;
  readonly ms: number;
}

function summarizeDelays(delays: readonly Delay[], workload: Workload): Delays {
  const counted = delays.filter(({ task }) => task.job.isWarm !== true);
  const byNodes = isWideByNodes(workload);
  const isWide = ({ task }: Delay): boolean => (byNodes ? task.nodeCount > 1 : task.job.gpus >= WIDE_GPUS);
  const [short, shortMedian] = meanAndMedian(counted.filter(({ task }) => task.job.runMs < SHORT_MS));
  const [wide, wideMedian] = meanAndMedian(counted.filter(isWide));
  const [all, allMedian] = meanAndMedian(counted);
  const longestMs = counted.reduce((most, { ms }) => Math.max(most, ms), 0);
  const longest = counted.length === 0 ? null : rounded(longestMs / SHORT_MS);
  return { short, shortMedian, wide, wideMedian, all, allMedian, longest };
}

function meanAndMedian(delays: readonly Delay[]): readonly [number | null, number | null] {
  const values = delays.map(({ ms }) => ms);
  const medianMs = median(values);
  if (medianMs === null) return [null, null];
  return [rounded(sum(values) / values.length / MINUTE_MS), rounded(medianMs / MINUTE_MS)];
}

/** A task takes its machines (`gpus` is negative), or gives them back. A submission has none. */
interface Change {
  readonly at: number;
  readonly task: Task;
  readonly machines: readonly number[];
  readonly gpus: number;
  readonly waits: boolean;
}

function idleGpuMs(ends: readonly TaskEnd[], { tasks, cluster, period }: Workload): number {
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
  let [idle, last] = [0, period.fromMs];
  for (const { at, task, machines, gpus, waits } of changes) {
    const now = Math.max(last, Math.min(at, period.untilMs));
    if (now > last && waiting.size > 0) idle += (now - last) * usableGpus(waiting, free);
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
    const isHopeless = misfits.some((misfit) => needsAtLeast(task, misfit));
    const machines = isHopeless ? null : unused.find(task);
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
