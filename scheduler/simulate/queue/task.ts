import type { Saving } from "../saving.ts";
import type { Cluster } from "../traces/cluster.ts";
import type { TraceJob } from "../traces/trace-job.ts";
import type { DurationRule } from "./choices.ts";

/** A job of a trace as every policy gets it. */
export interface Task extends Saving {
  readonly job: TraceJob;
  readonly nodeCount: number;
  readonly gpusPerNode: number;
  /** What the policy may know of its run time; null for nothing. It includes the time that a start takes. */
  readonly limitMs: number | null;
  readonly savesOnNotice: boolean;
  /** Whether its job file names a checkpoint directory. */
  readonly hasCheckpoint: boolean;
  /** Its user has said that it ends within an hour. */
  readonly isDeclaredShort?: true;
  /** The cost of each start after the first, beyond the job's `startMs`. */
  readonly restartMs: number;
}

/** A job that does not save on notice saves its work this often. */
const SAVE_EVERY_MS = 3_600_000;

/** How a task ended. Times are in ms from the first submission. */
export interface TaskEnd {
  readonly task: Task;
  readonly startedAt: number;
  readonly endedAt: number;
  /** GPU time that brought the job no further: unsaved work, and starts after the first. */
  readonly lostGpuMs: number;
  readonly attempts: readonly TaskAttempt[];
}

/** An attempt holds its GPUs from its start until it has left them. */
export interface TaskAttempt {
  /** Indexes into the cluster. */
  readonly machines: readonly number[];
  readonly from: number;
  readonly until: number;
}

/**
 * Every second job saves on notice. A job that is too wide for one machine gets equal parts of as few machines as
 * possible.
 */
export function tasksOf(
  jobs: readonly TraceJob[],
  cluster: Cluster,
  durations: DurationRule,
): readonly Task[] {
  const widest = Math.max(...cluster);
  return jobs.map((job, index) => {
    const nodeCount = Math.ceil(job.gpus / widest);
    return {
      job,
      nodeCount,
      gpusPerNode: Math.ceil(job.gpus / nodeCount),
      limitMs: limitOf(job, durations),
      savesOnNotice: index % 2 === 0,
      hasCheckpoint: false,
      checkpointEveryMs: SAVE_EVERY_MS,
      restartMs: 0,
    };
  });
}

/** Whether the empty cluster has capacity for it. */
export function couldRun({ nodeCount, gpusPerNode }: Task, cluster: Cluster): boolean {
  return cluster.filter((gpus) => gpus >= gpusPerNode).length >= nodeCount;
}

/** If so, the task fits nowhere where the other does not. */
export function needsAtLeast(task: Task, other: Task): boolean {
  return task.nodeCount >= other.nodeCount && task.gpusPerNode >= other.gpusPerNode;
}

function limitOf({ runMs, startMs, limitMs }: TraceJob, durations: DurationRule): number | null {
  if (durations === "unknown") return null;
  if (durations === "known") return runMs + startMs;
  return Math.max(runMs, limitMs ?? 2 * runMs) + startMs;
}
