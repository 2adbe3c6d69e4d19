import type { NodeId } from "../../model/ids.ts";
import { LARGE_SAVE_BYTES } from "../../model/job/checkpoint.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { hasNotice, isReady } from "../../model/node/node.ts";
import type { StateView } from "../state-view.ts";
import { CANDIDATES_MAX, canHold, replicaCandidates } from "./placement.ts";

interface NextNode {
  readonly node: NodeId;
  /** It has prefetched all of the job's newest checkpoint. */
  readonly hasCheckpoint: boolean;
}

/**
 * For each saving node of a gang, the candidates for the second copy of its part, the best first. Parts are spread evenly over the
 * nodes that are not spot, so a dedicated gang copies in pairs. Two random losses hit both of a pair half as often as two neighbours
 * in a ring.
 *
 * Under a notice, a large save is sent only from the doomed nodes, to any that will survive. Repair does the rest afterwards.
 *
 * @param savedBytes by each of these nodes, since the last snapshot
 * @param nextNodes those on which the job will probably start next
 */
export function choosePartners(
  view: StateView,
  job: JobRecord,
  savedBytes: readonly number[],
  nextNodes: readonly NextNode[] = [],
): readonly (readonly NodeId[])[] {
  const gang =
    activeAttempt(job)
      ?.parts.slice(0, savedBytes.length)
      .map(({ node }) => node) ?? [];
  if (gang.length === 1 || job.spec.shared === true || job.spec.sharedWorkingDirectory === true)
    return gang.map((node) => candidatesForWhole(view, job, node, nextNodes));
  const isDoomed = (node: NodeId): boolean => hasNotice(view.nodes.get(node));
  const isUrgent =
    job.state.kind === "terminating" &&
    gang.some((node, index) => isDoomed(node) && (savedBytes[index] ?? 0) >= LARGE_SAVE_BYTES);
  const others = replicaCandidates(view, job, gang, undefined, gang.length + CANDIDATES_MAX);
  const nodes = [...gang.filter((node) => canHold(view, node)), ...others.toSorted()].flatMap(
    (node) => view.nodes.get(node) ?? [],
  );
  const [load, partner] = [new Map<NodeId, number>(), new Map<NodeId, NodeId>()];
  return gang.map((self, index) => {
    if (isUrgent && !isDoomed(self)) return [];
    const domain = view.nodes.get(self)?.facts?.failureDomain ?? undefined;
    const costs = nodes
      .filter(({ id }) => id !== self)
      .map((node) => {
        const { id, facts } = node;
        const isSpot = facts?.spot === true;
        // The last node of an odd gang must not be left over.
        const isLast = index === gang.length - 2 && id === gang.at(-1);
        const cost = [
          hasNotice(node),
          !isReady(node),
          isSpot && !isUrgent,
          load.get(id) ?? 0,
          isSpot,
          facts?.failureDomain === domain,
          !isLast,
          partner.get(id) !== self,
        ];
        return { id, cost: cost.map(Number) };
      })
      .toSorted((a, b) => a.cost.reduce((order, one, at) => order || one - (b.cost[at] ?? 0), 0));
    const [best] = costs;
    if (best !== undefined) load.set(best.id, (load.get(best.id) ?? 0) + 1);
    if (best !== undefined) partner.set(self, best.id);
    return costs.slice(0, CANDIDATES_MAX).map(({ id }) => id);
  });
}

/**
 * The last save goes straight to the job's next node, so it crosses one link and not two. It never goes to a spot node or into the same failure domain for that.
 * And from a node that may be taken away it goes there only if nothing else has to go with it.
 */
function candidatesForWhole(
  view: StateView,
  job: JobRecord,
  self: NodeId,
  nextNodes: readonly NextNode[],
): readonly NodeId[] {
  const candidates = replicaCandidates(view, job, [self]);
  if (job.state.kind !== "terminating") return candidates;
  const isSpot = (node: NodeId): boolean => view.nodes.get(node)?.facts?.spot === true;
  const isUrgent = isSpot(self) || hasNotice(view.nodes.get(self));
  const domainOf = (node: NodeId): string | undefined =>
    view.nodes.get(node)?.facts?.failureDomain ?? undefined;
  const isBeside = (node: NodeId): boolean =>
    domainOf(self) !== undefined && domainOf(node) === domainOf(self);
  const isAsSafe = (node: NodeId): boolean =>
    canHold(view, node) &&
    !hasNotice(view.nodes.get(node)) &&
    [isSpot, isBeside].every((isWorse) => !isWorse(node) || candidates.every(isWorse));
  const next = nextNodes.find(
    ({ node, hasCheckpoint }) => node !== self && isAsSafe(node) && (hasCheckpoint || !isUrgent),
  );
  return next === undefined ? candidates : [...new Set([next.node, ...candidates])];
}
