import { defined } from "../../../model/defined.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { PLACEHOLDER_JOB } from "../plain-job.ts";
import { simulate, type SimulatedJob, type SimulationOptions } from "../simulate.ts";
import { machinesOf, type Cluster } from "../traces/cluster.ts";
import type { Task, TaskEnd } from "./task.ts";

/** A job's grace period is this many times as long as its save. */
const GRACE_PER_SAVE = 2;

/** Runs the tasks through the scheduler of the mesh. All tasks must fit into the empty cluster. */
export function runInMesh(
  tasks: readonly Task[],
  cluster: Cluster,
  options: Omit<SimulationOptions, "token">,
): readonly TaskEnd[] {
  const taskOf = new Map(tasks.map((task) => [simulatedJob(task), task] as const));
  const nodes = machinesOf(cluster);
  const indexes = new Map(nodes.map(({ id }, index) => [id, index]));
  const ends = simulate(nodes, [...taskOf.keys()], { token: () => "simulated", ...options });
  return ends.flatMap(({ job, waitMs, endedAt, lostGpuSeconds, ...end }) => {
    const task = taskOf.get(job);
    if (task === undefined) return [];
    const attempts = end.attempts.map(({ nodes: held, from, until }) => {
      const machines = held.flatMap((id) => indexes.get(id) ?? []);
      return { machines, from, until };
    });
    return [{ task, startedAt: job.submitAt + waitMs, endedAt, lostGpuMs: lostGpuSeconds * 1_000, attempts }];
  });
}

function simulatedJob(task: Task): SimulatedJob {
  const { submitMs, runMs, startMs, user } = task.job;
  const { checkpointEveryMs, restartMs, saveMs } = task;
  const costs = { checkpointEveryMs, startMs, restartMs, ...defined({ saveMs }) };
  return { submitAt: submitMs, spec: specOf(task), runMs, ...costs, submittedBy: user };
}

function specOf(task: Task): JobSpec {
  const { job, nodeCount, gpusPerNode, limitMs, restartMs, savesOnNotice, saveMs, hasCheckpoint } = task;
  return {
    name: job.name,
    workspace: "default",
    experiment: "default",
    ...PLACEHOLDER_JOB,
    nodeCount,
    shape: { kind: "share", gpus: gpusPerNode, slots: gpusPerNode },
    // One second more, because a job that ends at its limit has not reached it.
    ...(limitMs === null ? {} : { maxRunSeconds: Math.ceil((limitMs + restartMs) / 1_000) + 1 }),
    ...(savesOnNotice ? { savesOnNotice } : {}),
    ...(saveMs === undefined ? {} : { stopGrace: `${(GRACE_PER_SAVE * saveMs) / 1_000}s` }),
    ...(hasCheckpoint ? { checkpoint: { path: "out", savedBy: "firstNode" } } : {}),
  };
}
