import { nodeId } from "../model/ids.ts";
import { activeAttempt, type Code, type JobRecord } from "../model/job/job.ts";
import { isReady, type NodeRecord } from "../model/node/node.ts";
import type { StateView } from "../state/state-view.ts";

const CANDIDATES_MAX = 4;
const COPIES = 2;

/**
 * The nodes that could hold a further copy of the job's checkpoint, the best first. Copies must not die together, so a good
 * node is not spot, stays when its pool shrinks, and is outside the gang and the holders' failure domains. Among equals, a
 * holder of the previous checkpoint already has most blocks.
 */
export function replicaCandidates(
  view: StateView,
  job: JobRecord,
  holders: readonly string[],
): readonly string[] {
  const gang = new Set<string>(activeAttempt(job)?.parts.map(({ node }) => node));
  const domains = new Set(
    holders.flatMap((name) => view.nodes.get(nodeId(name))?.facts?.failureDomain ?? []),
  );
  const previous = job.steps?.at(-1)?.parts[0]?.nodes ?? [];
  const cost = (node: NodeRecord): number =>
    [
      !isReady(node),
      node.facts?.spot === true,
      view.cloud.machines.has(node.id),
      gang.has(node.id),
      node.drain !== null,
      domains.has(node.facts?.failureDomain ?? ""),
      !previous.includes(node.id),
    ].reduce((sum, isWorse) => 2 * sum + Number(isWorse), 0);
  const nodes = [...view.nodes.values()].filter((node) => canHold(node) && !holders.includes(node.id));
  return nodes
    .map((node, index) => ({ id: node.id, cost: cost(node), turn: (index + job.id) % nodes.length }))
    .toSorted((a, b) => a.cost - b.cost || a.turn - b.turn)
    .slice(0, CANDIDATES_MAX)
    .map(({ id }) => id);
}

/** The job's newest checkpoint if it has lost a copy, with the holders that still answer; else null. */
export function underReplicated({ nodes }: Pick<StateView, "nodes">, { steps }: JobRecord): Code | null {
  const newest = steps?.at(-1);
  const tree = newest?.snapshot === undefined ? undefined : newest.parts[0];
  if (tree === undefined) return null;
  const holders = tree.nodes.flatMap((name) => nodes.get(nodeId(name)) ?? []);
  const answering = holders.filter(({ state }) => state.kind === "ready").map(({ id }) => id);
  return answering.length > 0 && holders.filter(canHold).length < COPIES
    ? { ...tree, nodes: answering }
    : null;
}

function canHold({ state, leaving }: NodeRecord): boolean {
  return state.kind === "ready" && leaving === undefined;
}
