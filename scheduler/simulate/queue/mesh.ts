import type { JobSpec } from "../../model/job/job.ts";
import { PLACEHOLDER_JOB } from "../plain-job.ts";
import { simulate, type SimulatedJob, type SimulationOptions } from "../simulate.ts";
import { machinesOf, type Cluster } from "../traces/cluster.ts";
import { SAVE_EVERY_MS, type Task, type TaskEnd } from "./task.ts";

/** Runs the tasks through the scheduler of the mesh. All tasks must fit into the empty cluster. */
export function runInMesh(
  tasks: readonly Task[],
  cluster: Cluster,
  options: Omit<SimulationOptions, "token">,
): readonly TaskEnd[] {
  const taskOf = new Map(tasks.map((task) => [simulatedJob(task), task] as const));
  const ends = simulate(machinesOf(cluster), [...taskOf.keys()], { token: () => "simulated", ...options });
  return ends.flatMap(({ job, waitMs, endedAt, lostGpuSeconds }) => {
    const task = taskOf.get(job);
    const startedAt = job.submitAt + waitMs;
    return task === undefined ? [] : [{ task, startedAt, endedAt, lostGpuMs: lostGpuSeconds * 1_000 }];
  });
}

function simulatedJob(task: Task): SimulatedJob {
  const { submitMs, runMs, startMs, user } = task.job;
  return {
    submitAt: submitMs,
    spec: specOf(task),
    runMs,
    checkpointEveryMs: SAVE_EVERY_MS,
    startMs,
    submittedBy: user,
  };
}

function specOf({ job, nodeCount, gpusPerNode, limitMs, savesOnNotice }: Task): JobSpec {
  return {
    name: job.name,
    workspace: "default",
    experiment: "default",
    ...PLACEHOLDER_JOB,
    nodeCount,
    shape: { kind: "share", gpus: gpusPerNode, slots: gpusPerNode },
    // One second more, because a job that ends at its limit has not reached it.
    ...(limitMs === null ? {} : { maxRunSeconds: Math.ceil(limitMs / 1_000) + 1 }),
    ...(savesOnNotice ? { savesOnNotice } : {}),
  };
}
