import type { JobId, NodeId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { isSuspect, SUSPICIONS_MAX, type NodeRecord, type Suspicion } from "../../model/node/node.ts";
import type { State } from "../state.ts";
import { blamesImage } from "../../model/job/blame.ts";

/**
 * At most this share of a pool's nodes is suspect at a time, but always at least one node may be. If more nodes fail
 * jobs, the jobs are at fault.
 */
export const SUSPECT_SHARE_MAX = 0.25;

/**
 * A job has succeeded on these nodes, so they are good. If it had failed on other nodes before, those nodes are
 * suspected.
 */
export function learnFrom(state: State, job: JobRecord, nodes: readonly NodeId[], at: number): void {
  for (const id of nodes) {
    const node = state.nodes.get(id);
    if (node?.suspicions !== undefined || node?.failedJobs !== undefined)
      state.putNode(withoutSuspicions(node));
  }
  for (const { outcome } of job.history) {
    if (outcome.kind !== "retry" || outcome.node === undefined || nodes.includes(outcome.node)) continue;
    if (blamesImage(outcome, job.image)) continue;
    const node = state.nodes.get(outcome.node);
    if (node !== undefined) suspect(state, node, { job: job.id, at, reason: outcome.reason });
  }
}

export function noteFailure(state: State, id: NodeId, job: JobId): void {
  const node = state.nodes.get(id);
  if (node === undefined || node.failedJobs?.includes(job)) return;
  state.putNode({ ...node, failedJobs: [...(node.failedJobs ?? []), job].slice(-SUSPICIONS_MAX) });
}

/** The nodes that could not prepare an attempt of the job. */
export function refusingNodes({ history }: JobRecord): ReadonlySet<NodeId> {
  return blamedNodes({ history: history.filter(({ startedAt }) => startedAt === null) });
}

/** The nodes where attempts of the job have failed. */
export function blamedNodes({ history }: Pick<JobRecord, "history">): ReadonlySet<NodeId> {
  return new Set(history.flatMap(({ outcome }) => (outcome.kind === "retry" ? (outcome.node ?? []) : [])));
}

function suspect(state: State, node: NodeRecord, suspicion: Suspicion): void {
  const others = (node.suspicions ?? []).filter(({ job }) => job !== suspicion.job);
  const suspicions = [...others, suspicion].slice(-SUSPICIONS_MAX);
  const next = { ...node, suspicions };
  if (!isSuspect(next) || isSuspect(node)) return state.putNode(next);
  if (mayBeSuspect(state, node)) return state.putNode({ ...next, placeable: node.placeable + 1 });
  state.putNode({ ...next, suspicions: suspicions.slice(1) });
}

function mayBeSuspect(state: State, { id, facts }: NodeRecord): boolean {
  const pool = [...state.nodes.values()].filter((node) => node.facts?.pool === facts?.pool);
  const suspects = pool.filter((node) => node.id !== id && isSuspect(node)).length;
  return suspects + 1 <= Math.max(1, SUSPECT_SHARE_MAX * pool.length);
}

export function withoutSuspicions(node: NodeRecord): NodeRecord {
  const { suspicions: _, failedJobs: _failed, ...rest } = node;
  return rest;
}
