import type { SimulationOptions } from "../simulate.ts";
import type { Cluster } from "../traces/cluster.ts";
import type { TraceJob } from "../traces/trace-job.ts";
import type { DurationRule, QueuePolicy } from "./choices.ts";
import { metricsOf, type QueueMetrics } from "./metrics.ts";
import { runInMesh } from "./mesh.ts";
import { rules, type Replica } from "./policies.ts";
import { replay } from "./replay.ts";
import { couldRun, tasksOf } from "./task.ts";

/**
 * Runs a trace under a policy, in virtual time. Jobs that are too large for the cluster do not finish.
 *
 * @param options all but `onEnded` are for the scheduler of the mesh
 */
export function simulateQueue(
  jobs: readonly TraceJob[],
  cluster: Cluster,
  policy: QueuePolicy,
  durations: DurationRule,
  options: Pick<SimulationOptions, "preemption" | "onEnded"> = {},
): QueueMetrics {
  const tasks = tasksOf(jobs, cluster, durations);
  const possible = tasks.filter((task) => couldRun(task, cluster));
  if (isReplica(policy))
    return metricsOf(tasks, replay(possible, cluster, rules[policy], options.onEnded), cluster);
  // Fair preemption relies on a checkpoint directory, and on a report of each save.
  const hasCheckpoint = options.preemption !== undefined;
  const declared = possible.map((task) => ({ ...task, hasCheckpoint }));
  const order = policy === "gpumesh" ? "need" : "arrival";
  return metricsOf(tasks, runInMesh(declared, cluster, { order, ...options }), cluster);
}

function isReplica(policy: QueuePolicy): policy is Replica {
  return policy in rules;
}
