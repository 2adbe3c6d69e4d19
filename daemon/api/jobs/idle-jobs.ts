import { thousandthsEach, WHOLE_GPU } from "../../../model/job/gpu-part.ts";
import { activeAttempt, type JobRecord, type JobSummary } from "../../../model/job/job.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { ApiContext } from "../api-context.ts";
import { listRecords } from "../../../state/components.ts";

/** A running job that has done nothing for long. */
export interface IdleJob {
  readonly job: JobRecord;
  readonly gpus: number;
  /** When the last of its nodes fell idle, Unix ms. */
  readonly since: number;
}

/** The largest first. A few idle nodes may wait for the others, so a job counts only if all its nodes are idle. */
export function idleJobs(
  active: Iterable<JobRecord>,
  activityOf: ApiContext["activityOf"],
): readonly IdleJob[] {
  return [...active]
    .flatMap((job): readonly IdleJob[] => {
      const gpus = gpusOf(job);
      if (job.state.kind !== "running") return [];
      const { number, parts } = job.state.attempt;
      const since = parts.map(({ node }) => activityOf(node, job.id, number)?.stillSinceMs ?? 0);
      return since.includes(0) ? [] : [{ job, gpus, since: Math.max(...since) }];
    })
    .toSorted((a, b) => b.gpus - a.gpus || a.since - b.since);
}

/** How many GPUs the job holds now; 0.5 for half a GPU. */
export function gpusOf(job: JobSummary): number {
  const parts = activeAttempt(job)?.parts ?? [];
  const devices = parts.reduce((sum, { gpus }) => sum + gpus.length, 0);
  return (devices * thousandthsEach(job.spec.shape)) / WHOLE_GPU;
}

/** The GPUs that the job has, had or asks for; undefined for whole nodes that are not known. */
export function countGpus({ nodes }: Pick<StateView, "nodes">, job: JobSummary): number | undefined {
  const { shape, nodeCount } = job.spec;
  if (shape.kind === "share") return (nodeCount * shape.gpus * thousandthsEach(shape)) / WHOLE_GPU;
  if (activeAttempt(job) !== null) return gpusOf(job);
  const counts = job.history.at(-1)?.nodes.map((node) => nodes.get(node)?.facts?.inventory.gpus.length);
  return counts?.every((count) => count !== undefined)
    ? counts.reduce((sum, count) => sum + count, 0)
    : undefined;
}

/** The same for all components of a job. */
export function countAllGpus(view: StateView, job: JobSummary): number | undefined {
  const counts = listRecords(view, job).map((record) => countGpus(view, record));
  return counts.every((count) => count !== undefined)
    ? counts.reduce((sum, count) => sum + count, 0)
    : undefined;
}
