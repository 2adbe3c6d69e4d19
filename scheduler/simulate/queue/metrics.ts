import type { Cluster } from "../traces/cluster.ts";
import type { Task, TaskEnd } from "./task.ts";

/** What a policy made of a trace. Times are in seconds. */
export interface QueueMetrics {
  readonly jobs: number;
  readonly finished: number;
  /** From submission to the end. */
  readonly avgJctS: number;
  readonly p99JctS: number;
  /** From submission to the first start. */
  readonly avgWaitS: number;
  /** From the first submission to the last end. */
  readonly makespanS: number;
  /** Jain's index of how fast the jobs ended compared with a fair share; 1 where all got the same. */
  readonly jain: number;
  /**
   * The worst finish-time fairness: how much longer a job took than with a fair share of the GPUs. That is its run
   * time, times what all jobs asked for meanwhile as a multiple of the cluster.
   */
  readonly worstFtf: number;
  readonly lostGpuS: number;
}

export function metricsOf(tasks: readonly Task[], ends: readonly TaskEnd[], cluster: Cluster): QueueMetrics {
  const jcts = ends.map(({ task, endedAt }) => endedAt - task.job.submitMs).toSorted((a, b) => a - b);
  const unfairness = unfairnessOf(ends, cluster);
  const shares = unfairness.map((ftf) => 1 / ftf);
  const squares = sum(shares.map((share) => share ** 2));
  return {
    jobs: tasks.length,
    finished: ends.length,
    avgJctS: seconds(mean(jcts)),
    p99JctS: seconds(jcts[Math.ceil(jcts.length * 0.99) - 1] ?? 0),
    avgWaitS: seconds(mean(ends.map(({ task, startedAt }) => startedAt - task.job.submitMs))),
    makespanS: seconds(ends.reduce((last, { endedAt }) => Math.max(last, endedAt), 0)),
    jain: rounded(squares === 0 ? 1 : sum(shares) ** 2 / (shares.length * squares)),
    worstFtf: rounded(unfairness.reduce((worst, ftf) => Math.max(worst, ftf), 0)),
    lostGpuS: seconds(sum(ends.map(({ lostGpuMs }) => lostGpuMs))),
  };
}

/** The finish-time fairness of each job. */
function unfairnessOf(ends: readonly TaskEnd[], cluster: Cluster): readonly number[] {
  const capacity = sum(cluster);
  const changes = ends
    .flatMap(({ task: { job }, endedAt }) => [
      { at: job.submitMs, gpus: job.gpus },
      { at: endedAt, gpus: -job.gpus },
    ])
    .toSorted((a, b) => a.at - b.at);
  // What was asked for until each of these times, in GPU-ms.
  const asked = new Map<number, number>();
  let [total, gpus, last] = [0, 0, 0];
  for (const change of changes) {
    total += gpus * (change.at - last);
    asked.set(change.at, total);
    gpus += change.gpus;
    last = change.at;
  }
  return ends.map(({ task: { job }, endedAt }) => {
    const took = Math.max(1, endedAt - job.submitMs);
    const askedMeanwhile = (asked.get(endedAt) ?? 0) - (asked.get(job.submitMs) ?? 0);
    return took / (job.runMs * Math.max(1, askedMeanwhile / took / capacity));
  });
}

function mean(values: readonly number[]): number {
  return values.length === 0 ? 0 : sum(values) / values.length;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function seconds(ms: number): number {
  return Math.round(ms / 1_000);
}

function rounded(value: number): number {
  return Math.round(value * 10_000) / 10_000;
}
