import { durationSeconds } from "../text/duration.ts";
import type { NodeRecord } from "../node/node.ts";
import type { Attempt, JobSpec, Part } from "./job.ts";

/** How long the leader waits for a lost node at the most, unless the job or the mesh sets `nodeTimeout`. */
export const NODE_TIMEOUT_MS_DEFAULT = 5 * 60_000;
/** A spot node that falls silent has usually been taken away. */
export const SPOT_NODE_TIMEOUT_MS_DEFAULT = 30_000;
export const NODE_TIMEOUT_SECONDS_MAX = 3_600;

/**
 * A node that hears nothing kills its paused ranks after this time, because they keep their locks on shared storage. It
 * outlasts every wait of the leader.
 */
export const PAUSE_MS_MAX = 2 * NODE_TIMEOUT_SECONDS_MAX * 1_000;

/** The job's own setting comes first, then that of the mesh. */
export function nodeTimeoutMs(
  { nodeTimeout }: Pick<JobSpec, "nodeTimeout">,
  meshTimeoutMs: number | undefined,
  { facts }: Pick<NodeRecord, "facts">,
): number {
  if (nodeTimeout !== undefined) return (durationSeconds(nodeTimeout) ?? 0) * 1_000;
  return meshTimeoutMs ?? (facts?.spot === true ? SPOT_NODE_TIMEOUT_MS_DEFAULT : NODE_TIMEOUT_MS_DEFAULT);
}

/** The parts that are frozen on a lost node, for which the leader waits. */
export function pausedParts({
  parts,
}: Pick<Attempt, "parts">): readonly (Part & { readonly waitMs: number })[] {
  return parts.filter((part): part is Part & { readonly waitMs: number } => part.waitMs !== undefined);
}
