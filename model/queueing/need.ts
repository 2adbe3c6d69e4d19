import type { PoolId } from "../ids.ts";
import { priorityPoints, type JobSpec, type JobSummary } from "../job/job.ts";
import { memoize } from "../memoize.ts";

/** In which order a pool serves the jobs of one user, workspace and priority. */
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
  /** The time limit, what jobs of the same name, user and size typically took, or what it had run when it was preempted. */
  readonly from: "limit" | "history" | "run";
}

export const SLOTS_PER_GPU = 8;

/** A job lets its owner's smaller jobs go first for at most this many times its run time x GPUs. */
export const DEFAULT_AGEING_FACTOR = 4;
/** A job without a time limit lends a place that is kept for it for this many times its run time x GPUs. */
export const LENDING_FACTOR = 16;

/** @param tookMs what jobs like this one typically took; null if none has ended */
export function needOf(
  { spec, gaveWay }: Pick<JobSummary, "spec" | "gaveWay">,
  tookMs: number | null,
): Need | null {
  const gpus = gpusNeeded(spec);
  if (spec.maxRunSeconds !== undefined) return { runMs: spec.maxRunSeconds * 1_000, gpus, from: "limit" };
  if (gaveWay !== undefined && gaveWay.ranMs > (tookMs ?? 0))
    return { runMs: gaveWay.ranMs, gpus, from: "run" };
  return tookMs === null ? null : { runMs: tookMs, gpus, from: "history" };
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

/** How long (ms) a job with this need lets smaller jobs go first. */
export function ageingLimitMs(need: Need, factor = DEFAULT_AGEING_FACTOR): number {
  return factor * workOf(need);
}

/**
 * Equal for jobs that should run for about as long: those of one user with one name and size. Numbers in a name do
 * not count, so that `train-1` and `train-2` are alike.
 */
export const kindOf = memoize(({ spec, submittedBy }: Pick<JobSummary, "spec" | "submittedBy">): string => {
  const { shape, nodeCount } = spec;
  const each = shape.kind === "share" ? `${shape.gpus} ${shape.slots}` : `whole ${shape.gpusAtLeast}`;
  return `${submittedBy} ${nodeCount} ${each} ${nameOfKind(spec)}`;
});

export function nameOfKind({ name }: Pick<JobSpec, "name">): string {
  return name.replaceAll(/\d+/g, "#");
}

/** Equal for the jobs among which smaller ones go first. */
export const ownerOf = memoize(
  ({ spec, submittedBy }: JobSummary) =>
    `${spec.pool} ${spec.workspace} ${priorityPoints(spec.priority)} ${submittedBy}`,
);
