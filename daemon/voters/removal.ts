import type { NodeRecord } from "../../model/node/node.ts";
import { NO_WITNESSES, standing } from "../../model/node/witnesses.ts";
import type { StateView } from "../../state/state-view.ts";
import { faultOfChange, describeQuorumFault } from "./quorum.ts";
import type { Members } from "./members.ts";
import { nameOf, type VotersAtHand } from "./next-step.ts";
import { wantedVoters } from "./wanted-voters.ts";
import { hereBy } from "./wish.ts";

/**
 * How far the removal of a node has come. `moving`: it still belongs to the mesh, because its jobs have to stop, or its
 * vote or its artifacts have to move. `refused`: no daemon accepts anything of it any more. `over`: the mesh can forget it.
 */
export type RemovalStage = "moving" | "refused" | "over";

/** Null for a node that does not leave the mesh. */
export function stageOfRemoval(view: StateView, raft: Members, node: NodeRecord): RemovalStage | null {
  const { id, number, leaving } = node;
  if (leaving === undefined) return null;
  const isIdle = view.allocationsOf(id).length === 0 && leaving.holdsArtifacts !== true;
  const isMember = raft.joint || raft.voters.includes(number) || raft.learners.includes(number);
  if (isMember || !(isIdle || leaving.atOnce === true)) return "moving";
  const isWitness = standing(view.mesh?.witnesses ?? { current: NO_WITNESSES, next: null }).some(
    ({ members }) => members.includes(id),
  );
  return isIdle && !isWitness ? "over" : "refused";
}

/** Why the node cannot leave the mesh now, in one line with the numbers and the next step; null if it can. */
export function whyNotRemoved(at: VotersAtHand, node: NodeRecord, now: number): string | null {
  const { view, members, leader } = at;
  const after = wantedVoters({ view, members, leader, now, leaves: (other) => other === node });
  if (after.length === 0)
    return `cannot remove ${node.id}: no voter would remain. Join another node, or promote a demoted node`;
  const isHere = hereBy(at);
  const fault = faultOfChange(members.voters, after, isHere);
  if (fault === null || !members.voters.includes(node.number)) return null;
  const silent = fault.voters.filter((member) => !isHere(member)).map((member) => nameOf(at, member));
  const text = describeQuorumFault(fault, (member) => nameOf(at, member));
  return `${node.id} is a voter and cannot be replaced now: ${text}; start ${silent.join(" or ")} first`;
}
