import type { NodeId } from "../../model/ids.ts";
import type { NodeRecord, VoteWish } from "../../model/node/node.ts";
import { answers } from "./members.ts";
import { nameOf } from "./next-step.ts";
import type { VotersAtHand } from "./next-step.ts";
import { describeQuorumFault, faultOfChange, quorumFault } from "./quorum.ts";
import { wantedVoters } from "./wanted-voters.ts";

/**
 * Why this wish for a node cannot be fulfilled now, in one line with the numbers and the next step; null if it can.
 * Returns null for a node that the mesh does not know, because the state refuses such a wish.
 */
export function whyNotWished(at: VotersAtHand, id: NodeId, wish: VoteWish, now: number): string | null {
  const node = at.view.nodes.get(id);
  if (node === undefined || node.leftBehindAt !== null) return null;
  const { view, members, leader } = at;
  const wishOf = (other: NodeRecord): VoteWish => (other === node ? wish : other.vote);
  const after = wantedVoters({ view, members, leader, now, wishOf });
  if (wish === "preferred" && !after.includes(node.number)) return whyNotPreferred(at, node, after.length);
  if (wish === "barred" && after.includes(node.number)) return whyNotExcluded(at, node);
  const isHere = hereBy(at);
  const fault = faultOfChange(members.voters, after, isHere);
  if (fault === null) return null;
  const silent = fault.voters.filter((member) => !isHere(member)).map((member) => nameOf(at, member));
  const text = describeQuorumFault(fault, (member) => nameOf(at, member));
  return `cannot change the voter status of ${id} now: ${text}; start ${silent.join(" or ")} first`;
}

function whyNotPreferred(at: VotersAtHand, node: NodeRecord, seats: number): string {
  if (node.state.kind === "lost") return `${node.id} is lost (${node.state.reason}): start its daemon first`;
  if (node.state.kind === "joining") return `${node.id} has not registered yet: start its daemon first`;
  const preferred = [...at.view.nodes.values()]
    .filter(({ vote }) => vote === "preferred")
    .map(({ id }) => id);
  return `cannot promote ${node.id}: the mesh has ${seats} voters, and ${preferred.join(", ")} are promoted already. Demote one of them first`;
}

/** The node keeps its seat because no other node can take it. */
function whyNotExcluded(at: VotersAtHand, node: NodeRecord): string {
  const left = at.members.voters.filter((member) => member !== node.number);
  const names = left.map((member) => nameOf(at, member));
  if (left.length === 0)
    return `cannot demote ${node.id}: it is the only voter, and no other node can vote. Join another node first`;
  const isHere = hereBy(at);
  const fault = quorumFault(left, isHere);
  const leaves = `cannot demote ${node.id}: only ${left.length} voters (${names.join(", ")}) would remain`;
  if (fault === null)
    return `${leaves}, and the mesh needs ${left.length + 1} to tolerate a voter failure. Join another node first`;
  const silent = left.filter((member) => !isHere(member)).map((member) => nameOf(at, member));
  const { answering, needed } = fault;
  return (
    `${leaves}, of which ${answering.length} ${answering.length === 1 ? "answers" : "answer"}, but ` +
    `a quorum needs ${needed}. Start ${silent.join(" or ")} first, or join another node`
  );
}

/** Whether a member answers raft. A node that is no member yet counts as answering while its session lasts. */
export function hereBy({ view, members, progress, leader }: VotersAtHand): (number: number) => boolean {
  return (number) => {
    const isMember = members.voters.includes(number) || members.learners.includes(number);
    if (isMember) return number === leader || answers(progress.get(number));
    return view.nodeByNumber(number)?.state.kind === "ready";
  };
}
