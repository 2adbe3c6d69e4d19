import type { NodeId } from "../../model/ids.ts";
import { isUnreachable, type NodeRecord } from "../../model/node/node.ts";
import { WITNESSES_MAX } from "../../model/node/witnesses.ts";
import type { StateView } from "../../state/state-view.ts";

/**
 * The names of the nodes that should be witnesses: they testify whether a node is heard. Pure: the same nodes and
 * voters give the same witnesses on every leader.
 *
 * These are the dedicated nodes, or all nodes if there is none. A provider may take all spot machines away at once, and
 * half of the witnesses must answer before a node is declared lost. A single dedicated node is joined by the voters,
 * which are spot only if operators have promoted some.
 *
 * If there are too many, these criteria decide, in order: voters, present witnesses, nodes that share their failure
 * domain with the fewest chosen ones. A lost witness stays for as long as a lost voter does.
 */
export function wantedWitnesses(view: StateView, voters: readonly number[], now: number): readonly NodeId[] {
  const replaceAfterMs = view.mesh?.voterReplaceAfterMs ?? Infinity;
  const present = view.mesh?.witnesses.current.members ?? [];
  const here = [...view.nodes.values()].filter(({ id, state, facts, leftBehindAt, leaving }) => {
    if (isUnreachable({ facts }) && !present.includes(id)) return false;
    if (leftBehindAt !== null || leaving !== undefined) return false;
    const waitedFor = state.kind === "lost" && present.includes(id) && now - state.since < replaceAfterMs;
    return state.kind === "ready" || waitedFor;
  });
  const dedicated = here.filter(({ facts }) => facts?.spot === false);
  const withVoters = here.filter((node) => dedicated.includes(node) || voters.includes(node.number));
  const few = dedicated.length === 1 ? withVoters : here;
  const left = new Set(dedicated.length >= 2 ? dedicated : few);
  const chosen: NodeRecord[] = [];
  while (chosen.length < WITNESSES_MAX && left.size > 0) {
    const rank = (node: NodeRecord): readonly number[] => [
      voters.includes(node.number) ? 0 : 1,
      present.includes(node.id) ? 0 : 1,
      chosen.filter((one) => sharesDomain(one, node)).length,
      node.number,
    ];
    const best = [...left].reduce((a, b) => (isBefore(rank(b), rank(a)) ? b : a));
    chosen.push(best);
    left.delete(best);
  }
  return chosen.map(({ id }) => id).toSorted((a, b) => (a < b ? -1 : 1));
}

function sharesDomain(one: NodeRecord, other: NodeRecord): boolean {
  const domain = one.facts?.failureDomain ?? null;
  return domain !== null && domain === other.facts?.failureDomain;
}

function isBefore(a: readonly number[], b: readonly number[]): boolean {
  const nth = a.findIndex((value, at) => value !== b[at]);
  return nth >= 0 && (a[nth] ?? 0) < (b[nth] ?? 0);
}
