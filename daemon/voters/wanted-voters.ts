import { isUnreachable, type NodeRecord, type VoteWish } from "../../model/node/node.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Members } from "./members.ts";

export interface WantedVotersOptions {
  readonly view: StateView;
  readonly members: Members;
  readonly leader: number | null;
  /** Unix ms, from the same clock as the times in the state. */
  readonly now: number;
  /** Replaces the wishes in the state, to find out what another wish would change. */
  readonly wishOf?: (node: NodeRecord) => VoteWish;
  /** Nodes that count as removed besides those of the state, to find out what their removal would change. */
  readonly leaves?: (node: NodeRecord) => boolean;
}

/** A node or voter that may get a seat. */
interface Candidate {
  readonly number: number;
  readonly preferred: boolean;
  /** The machine is being emptied and may go away soon. */
  readonly drained: boolean;
  readonly spot: boolean;
  readonly domain: string | null;
  readonly isVoter: boolean;
  readonly isLearner: boolean;
  /** The node has been ready for at least as long as the mesh waits for a lost voter. */
  readonly settled: boolean;
}

/**
 * The nodes that should vote, in ascending order. Pure: the same nodes and members give the same voters on every
 * leader.
 *
 * How many:
 * - One, until three nodes can vote; then three.
 * - Five, if at least five nodes are not spot. Five voters can lose two at a time, but each entry needs a larger
 *   majority. This is worth it only where such losses are rare accidents, so spot machines do not count.
 * - A mesh that has three voters never returns to one by itself. Otherwise the loss of two voters could leave a single
 *   one.
 * - Operators may set a lower limit.
 * - While a dedicated node can vote, spot nodes that nobody has promoted are a minority, because they may all vanish at
 *   once. So one dedicated node among spot nodes votes alone.
 *
 * Which ones, by these criteria in order: preferred by operators, not drained, already a voter, not spot, in another
 * failure domain than those already chosen, lower number.
 *
 * A voter that is excluded from voting, or one that has been lost for long enough, loses its seat when another node can take it, or when
 * there are fewer seats. If there is nothing else to do, one seat at a time moves to a better node: one that is not
 * spot, or in a less used failure domain. That node must have been ready for as long as the mesh waits for a lost
 * voter.
 *
 * A node that operators remove from the mesh counts as gone at once. So a mesh of three that becomes one of two goes on with
 * one voter.
 */
export function wantedVoters(asked: WantedVotersOptions): readonly number[] {
  const options = withoutLeaving(asked);
  const { view, members, leader } = options;
  const candidates = candidatesOf(options);
  const limitsSpot = candidates.some(({ spot }) => !spot);
  const mayVanish = ({ spot, preferred }: Candidate): boolean => limitsSpot && spot && !preferred;
  const isAlone = candidates.some(mayVanish) && candidates.filter((one) => !mayVanish(one)).length === 1;
  const seats = isAlone ? 1 : seatsFor(candidates, members.voters.length);
  const size = Math.min(seats, view.mesh?.votersMax ?? Infinity);
  const chosen: Candidate[] = [];
  while (chosen.length < size) {
    const hasSpotSeat = chosen.filter(mayVanish).length < Math.floor((size - 1) / 2);
    const left = candidates.filter((one) => !chosen.includes(one) && (hasSpotSeat || !mayVanish(one)));
    const best = first(left, (one) => seatRank(one, chosen, leader));
    if (best === undefined) break;
    chosen.push(best);
  }
  if (chosen.length < size) return withoutSubstitutes(options, chosen, size);
  const isUnchanged =
    size === members.voters.length && chosen.every(({ number }) => members.voters.includes(number));
  return ascending((isUnchanged ? improved(chosen, candidates, leader) : chosen).map(({ number }) => number));
}

function withoutLeaving(options: WantedVotersOptions): WantedVotersOptions {
  const { view, members } = options;
  const stays = (number: number): boolean => {
    const node = view.nodeByNumber(number);
    return node === null || !isLeaving(options, node);
  };
  return { ...options, members: { ...members, voters: members.voters.filter(stays) } };
}

function isLeaving({ leaves }: WantedVotersOptions, node: NodeRecord): boolean {
  return node.leaving !== undefined || leaves?.(node) === true;
}

/** Nodes that can vote now, and lost voters that the mesh still waits for. */
function candidatesOf(options: WantedVotersOptions): readonly Candidate[] {
  const { view, members, now, wishOf } = options;
  const replaceAfterMs = view.mesh?.voterReplaceAfterMs ?? Infinity;
  const candidates: Candidate[] = [];
  for (const node of view.nodes.values()) {
    const { number, state, facts } = node;
    const wish = wishOf?.(node) ?? node.vote;
    const isVoter = members.voters.includes(number);
    const waitedFor = isVoter && (state.kind !== "lost" || now - state.since < replaceAfterMs);
    if (wish === "barred" || node.leftBehindAt !== null || isLeaving(options, node)) continue;
    if ((state.kind !== "ready" || isUnreachable(node)) && !waitedFor) continue;
    candidates.push({
      number,
      preferred: wish === "preferred",
      drained: node.drain !== null,
      spot: facts?.spot ?? false,
      domain: facts?.failureDomain ?? null,
      isVoter,
      isLearner: members.learners.includes(number),
      settled: state.kind === "ready" && now - state.since >= replaceAfterMs,
    });
  }
  // The bootstrap node is a voter before the mesh knows any node.
  const unknown = members.voters.filter((number) => view.nodeByNumber(number) === null);
  const nothing = {
    preferred: false,
    drained: false,
    spot: false,
    domain: null,
    isLearner: false,
    settled: false,
  };
  return [...candidates, ...unknown.map((number) => ({ ...nothing, number, isVoter: true }))];
}

function seatsFor(candidates: readonly Candidate[], seatsNow: number): number {
  const steady = candidates.filter(({ spot }) => !spot).length;
  const seats = steady >= 5 ? 5 : candidates.length >= 3 ? 3 : 1;
  return seatsNow >= 3 ? Math.max(3, seats) : seats;
}

/**
 * Ranks are compared number by number, and the lowest gets the first seat. Among equals the leader keeps its seat,
 * because moving it costs an election.
 */
function seatRank(one: Candidate, chosen: readonly Candidate[], leader: number | null): readonly number[] {
  return [
    one.preferred ? 0 : 1,
    one.drained ? 1 : 0,
    one.isVoter ? 0 : 1,
    one.spot ? 1 : 0,
    one.number === leader ? 0 : 1,
    inDomainOf(one, chosen),
    one.isLearner ? 0 : 1,
    one.number,
  ];
}

/**
 * Voters that should lose their seats keep them while no node can take over. Lost ones stay rather than excluded ones.
 */
function withoutSubstitutes(
  { view, members, wishOf }: WantedVotersOptions,
  chosen: readonly Candidate[],
  size: number,
): readonly number[] {
  const taken = chosen.map(({ number }) => number);
  const excluded = (number: number): number => {
    const node = view.nodeByNumber(number);
    return node !== null && (wishOf?.(node) ?? node.vote) === "barred" ? 1 : 0;
  };
  const staying = members.voters
    .filter((number) => !taken.includes(number))
    .toSorted((a, b) => excluded(a) - excluded(b) || a - b);
  const seats = Math.min(size, members.voters.length);
  return ascending([...taken, ...staying.slice(0, Math.max(0, seats - taken.length))]);
}

/** Returns the same voters, or replaces one of them with a settled node that is better. */
function improved(
  chosen: readonly Candidate[],
  candidates: readonly Candidate[],
  leader: number | null,
): readonly Candidate[] {
  const outside = candidates.filter((one) => one.settled && !one.drained && !chosen.includes(one));
  const challengers = outside.toSorted(by((one) => [one.spot ? 1 : 0, inDomainOf(one, chosen), one.number]));
  for (const challenger of challengers) {
    const replaceable = chosen.filter((voter) => !voter.preferred && suitsBetter(challenger, voter, chosen));
    const worst = first(replaceable, (voter) => [
      voter.spot ? 0 : 1,
      -inDomainOf(voter, chosen),
      voter.number === leader ? 1 : 0,
      -voter.number,
    ]);
    if (worst !== undefined) return [...chosen.filter((voter) => voter !== worst), challenger];
  }
  return chosen;
}

/**
 * Whether the replacement leaves fewer spot voters, or the same number and fewer voters that share a failure domain.
 * Each replacement is a strict improvement, so there is an end to them.
 */
function suitsBetter(challenger: Candidate, voter: Candidate, chosen: readonly Candidate[]): boolean {
  if (challenger.spot !== voter.spot) return voter.spot;
  if (challenger.domain === null || voter.domain === null) return false;
  const others = chosen.filter((one) => one !== voter);
  return inDomainOf(challenger, others) < inDomainOf(voter, others);
}

/** How many of the others are in the same failure domain, as far as it is known. */
function inDomainOf(one: Candidate, others: readonly Candidate[]): number {
  if (one.domain === null) return 0;
  return others.filter((other) => other !== one && other.domain === one.domain).length;
}

function first(
  list: readonly Candidate[],
  rank: (one: Candidate) => readonly number[],
): Candidate | undefined {
  return list.toSorted(by(rank))[0];
}

function by(rank: (one: Candidate) => readonly number[]): (a: Candidate, b: Candidate) => number {
  return (a, b) => {
    const other = rank(b);
    const differing = rank(a).map((value, nth) => value - (other[nth] ?? 0));
    return differing.find((difference) => difference !== 0) ?? 0;
  };
}

function ascending(numbers: readonly number[]): readonly number[] {
  return numbers.toSorted((a, b) => a - b);
}
