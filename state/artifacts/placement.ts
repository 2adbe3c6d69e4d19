import { nodeId, type NodeId } from "../../model/ids.ts";
import { activeAttempt, type JobSummary } from "../../model/job/job.ts";
import {
  hasNotice,
  isReady,
  SCRATCH_FAULT,
  UNREACHABLE_FAULT,
  type NodeRecord,
} from "../../model/node/node.ts";
import type { StateView } from "../state-view.ts";

type View = Pick<StateView, "nodes" | "cloud">;

export const CANDIDATES_MAX = 4;

/** How likely files on a node are to be there later, from worst to best. */
export const DURABILITY = { going: 0, away: 1, spot: 2, scaled: 3, permanent: 4 } as const;

export function durability({ nodes, cloud }: View, name: NodeId): number {
  const [node, machine] = [nodes.get(name), cloud.machines.get(name)];
  const isRetired = machine?.state.kind === "unwanted" || machine?.evacuatingSince !== undefined;
  if (node === undefined || node.leaving !== undefined || node.leftBehindAt !== null || isRetired)
    return DURABILITY.going;
  if (!isServing(node)) return DURABILITY.away;
  if (node.facts?.spot === true) return DURABILITY.spot;
  return machine === undefined ? DURABILITY.permanent : DURABILITY.scaled;
}

/** Whether the node's artifacts can be read now. */
export function isServing(node: NodeRecord | undefined): boolean {
  return node?.state.kind === "ready" && unreadableSince(node) === undefined;
}

export function unreadableSince({ facts }: NodeRecord): number | undefined {
  return facts?.faults?.find(({ kind }) => kind === SCRATCH_FAULT || kind === UNREACHABLE_FAULT)?.since;
}

export function canHold(view: View, name: NodeId): boolean {
  return durability(view, name) > DURABILITY.away;
}

/** Whether the node is in the mesh, and no scale-down can delete it. */
export function survivesScaleDown({ nodes, cloud }: View, name: NodeId): boolean {
  const node = nodes.get(name);
  return (
    node !== undefined && node.leaving === undefined && (!cloud.machines.has(name) || node.vote !== "barred")
  );
}

/** Whether neither a scale-down nor an eviction takes the node away. */
export function isPermanent(view: View, name: NodeId): boolean {
  return survivesScaleDown(view, name) && view.nodes.get(name)?.facts?.spot !== true;
}

/** Whether files may be left on this node alone. A spot node has to do in a mesh without a permanent one. */
export function stays(view: View, name: NodeId): boolean {
  return (
    isPermanent(view, name) ||
    (survivesScaleDown(view, name) && !view.nodes.keys().some((other) => isPermanent(view, other)))
  );
}

/**
 * The nodes that could hold a further copy of an artifact, the best first. Copies must not die together, so a good node is
 * not spot, stays when its pool shrinks, and is outside the job's gang and the holders' failure domains. Among equals, a
 * holder of the job's previous checkpoint already has most blocks.
 */
export function replicaCandidates(
  view: View,
  job: JobSummary | undefined,
  holders: readonly string[],
  fits: (node: NodeId) => boolean = () => true,
  count = CANDIDATES_MAX,
): readonly NodeId[] {
  const gang = new Set<string>(job && activeAttempt(job)?.parts.map(({ node }) => node));
  const domains = new Set(
    holders.flatMap((name) => view.nodes.get(nodeId(name))?.facts?.failureDomain ?? []),
  );
  const parts = job?.steps?.at(-1)?.parts ?? [];
  const previous = parts.length === 1 ? (parts[0]?.nodes ?? []) : [];
  const cost = (node: NodeRecord): number =>
    [
      hasNotice(node),
      !isReady(node),
      node.facts?.spot === true,
      view.cloud.machines.has(node.id),
      gang.has(node.id),
      node.drain !== null,
      domains.has(node.facts?.failureDomain ?? ""),
      !previous.includes(node.id),
    ].reduce((sum, isWorse) => 2 * sum + Number(isWorse), 0);
  const nodes = [...view.nodes.values()].filter(
    ({ id }) => canHold(view, id) && !holders.includes(id) && fits(id),
  );
  const spread =
    (parts.length > 1 ? undefined : job?.id) ?? view.nodes.get(nodeId(holders[0] ?? "-"))?.number ?? 0;
  return nodes
    .map((node, index) => ({ id: node.id, cost: cost(node), turn: (index + spread) % nodes.length }))
    .toSorted((a, b) => a.cost - b.cost || a.turn - b.turn)
    .slice(0, count)
    .map(({ id }) => id);
}
