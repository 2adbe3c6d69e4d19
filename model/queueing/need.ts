import type { PoolId } from "../ids.ts";
import { priorityPoints, type JobSpec, type JobSummary } from "../job/job.ts";
import { memoize } from "../memoize.ts";

/** Whether the size of a job counts for its place in the queue of a pool. */
export const QUEUE_ORDERS = ["need", "arrival"] as const;
export type QueueOrder = (typeof QUEUE_ORDERS)[number];

/** Pools that are not named here go by need. */
export type QueueOrders = Readonly<Partial<Record<PoolId, QueueOrder>>>;

/** The order in force. */
export function orderOf(mesh: { readonly queueOrders?: QueueOrders } | null, pool: PoolId): QueueOrder {
  return mesh?.queueOrders?.[pool] ?? "need";
}

/** How long a job should hold how much. */
export interface Need {
  readonly runMs: number;
  /** GPUs; 8 CPU slots count as one, where that is more. */
  readonly gpus: number;
  /** The time limit with what recent jobs of its user took, those alone, what it has run itself, or nothing. */
  readonly from: "limit" | "history" | "run" | "default";
}

export const SLOTS_PER_GPU = 8;

/** The run time of a job whose user has had no job yet. */
export const DEFAULT_RUN_MS = 3_600_000;

/** @param tookMs what jobs like this one typically took; null if none has ended */
export function needOf(job: Pick<JobSummary, "spec" | "used">, tookMs: number | null): Need {
  const gpus = gpusNeeded(job.spec);
  const runMs = ownRunMs(job);
  // A limit is often far too long, and the past knows nothing of this job: the geometric mean of both.
  if (job.spec.maxRunSeconds !== undefined)
    return { runMs: Math.sqrt(runMs * Math.min(runMs, tookMs ?? runMs)), gpus, from: "limit" };
  if (runMs > (tookMs ?? DEFAULT_RUN_MS)) return { runMs, gpus, from: "run" };
  return { runMs: tookMs ?? DEFAULT_RUN_MS, gpus, from: tookMs === null ? "default" : "history" };
}

/** What the job itself says of its run time: its time limit, or else what its earlier attempts have run. */
export function ownRunMs({ spec, used }: Pick<JobSummary, "spec" | "used">): number {
  return 1_000 * (spec.maxRunSeconds ?? used?.runSeconds ?? 0);
}

/** See `Need.gpus`. A job with components needs their sum. */
export function gpusNeeded({
  nodeCount,
  shape,
  sidecars,
}: Pick<JobSpec, "nodeCount" | "shape" | "sidecars">): number {
  const each = shape.kind === "share" ? Math.max(shape.gpus, shape.slots / SLOTS_PER_GPU) : shape.gpusAtLeast;
  const own = nodeCount * Math.max(each, 1 / SLOTS_PER_GPU);
  return sidecars?.reduce((sum, sidecar) => sum + gpusNeeded(sidecar), own) ?? own;
}

/** GPU-ms. */
export function workOf({ runMs, gpus }: Need): number {
  return runMs * gpus;
}

/** Equal for the jobs of one user, workspace and priority in one pool. */
export const ownerOf = memoize(
  ({ spec, submittedBy }: JobSummary) =>
    `${spec.pool} ${spec.workspace} ${priorityPoints(spec.priority)} ${submittedBy}`,
);
