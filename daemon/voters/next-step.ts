import type { StateView } from "../../state/state-view.ts";
import { answers, hasCaughtUp } from "./members.ts";
import type { MemberChange, MemberProgress, Members } from "./members.ts";
import { describeQuorumFault, faultOfChange } from "./quorum.ts";
import { wantedStandby } from "./standby.ts";

/** What a leader knows about the members. */
export interface VotersAtHand {
  readonly view: StateView;
  readonly members: Members;
  readonly progress: ReadonlyMap<number, MemberProgress>;
  readonly lastIndex: number;
  /** The number of the leader that asks. */
  readonly leader: number;
}

export type VoterStep =
  | { readonly kind: "change"; readonly changes: readonly MemberChange[] }
  /** The leader should no longer vote: another voter takes the lead and removes it. */
  | { readonly kind: "transferLeader"; readonly to: number }
  /** The wanted voters are not possible yet. */
  | { readonly kind: "wait"; readonly reason: string }
  | { readonly kind: "done" };

/**
 * The next step from the present members to the wanted voters. New voters are learners first. When all of them have the
 * log, one change adds them and removes the voters that they replace. A single voter's standby stays a learner.
 *
 * No step begins while another change is under way, or unless the members that answer now are a majority both before
 * and after it. A leader never removes itself: it may end before the others know of the change. If an even number of
 * voters is left, the half that knows is no majority.
 */
export function nextStep(at: VotersAtHand, wanted: readonly number[]): VoterStep {
  const { members, progress, lastIndex, leader } = at;
  const { voters, learners } = members;
  if (members.joint) return { kind: "wait", reason: "a change of the voters is under way" };
  const isHere = (member: number): boolean => member === leader || answers(progress.get(member));
  const incoming = wanted.filter((number) => !voters.includes(number));
  const outgoing = voters.filter((number) => !wanted.includes(number));

  const standby = wantedStandby(at.view, wanted, learners);
  const copies = [...incoming, ...(standby === null || voters.includes(standby) ? [] : [standby])];
  const learning: readonly MemberChange[] = [
    ...copies.filter((number) => !learners.includes(number)).map(change("addLearner")),
    ...learners.filter((number) => !copies.includes(number)).map(change("remove")),
  ];
  if (learning.length > 0) return checked(at, learning, voters, isHere);
  if (incoming.length === 0 && outgoing.length === 0) return { kind: "done" };

  const behind = incoming.find((number) => !isHere(number) || !hasCaughtUp(progress.get(number), lastIndex));
  if (behind !== undefined) return { kind: "wait", reason: whyBehind(at, behind) };
  if (!outgoing.includes(leader)) {
    return checked(
      at,
      [...incoming.map(change("addVoter")), ...outgoing.map(change("remove"))],
      wanted,
      isHere,
    );
  }
  const heirs = voters.filter(
    (number) => wanted.includes(number) && isHere(number) && hasCaughtUp(progress.get(number), lastIndex),
  );
  const heir = heirs.toSorted((a, b) => matchOf(at, b) - matchOf(at, a) || a - b)[0];
  if (heir !== undefined) return { kind: "transferLeader", to: heir };
  // No remaining voter can lead yet, so the new voters join first and the old ones stay for now.
  const beside = [...voters, ...incoming];
  if (incoming.length > 0) return checked(at, incoming.map(change("addVoter")), beside, isHere);
  return { kind: "wait", reason: `no remaining voter can take over as leader from ${nameOf(at, leader)}` };
}

function checked(
  at: VotersAtHand,
  changes: readonly MemberChange[],
  votersAfter: readonly number[],
  isHere: (member: number) => boolean,
): VoterStep {
  const fault = faultOfChange(at.members.voters, votersAfter, isHere);
  if (fault === null) return { kind: "change", changes };
  return { kind: "wait", reason: describeQuorumFault(fault, (member) => nameOf(at, member)) };
}

function change(kind: MemberChange["kind"]): (member: number) => MemberChange {
  return (member) => ({ kind, member });
}

function whyBehind(at: VotersAtHand, member: number): string {
  const match = matchOf(at, member);
  if (match === 0 || !answers(at.progress.get(member))) {
    return `${nameOf(at, member)} becomes a voter once it answers`;
  }
  return `${nameOf(at, member)} becomes a voter once it catches up (${at.lastIndex - match} Raft log entries behind)`;
}

function matchOf({ progress }: VotersAtHand, member: number): number {
  return progress.get(member)?.match ?? 0;
}

/** The name of a member, or its number if the mesh does not know its name yet. */
export function nameOf({ view }: { readonly view: StateView }, member: number): string {
  return view.nodeByNumber(member)?.id ?? `member ${member}`;
}
