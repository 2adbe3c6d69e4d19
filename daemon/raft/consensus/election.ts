/** Asking for votes, granting them and counting them. */
import { EMPTY_BYTES } from "./entry.ts";
import { becomeLeader } from "./leader.ts";
import type { Member } from "./member.ts";
import { allVoters, isVoter, NOBODY } from "./membership.ts";
import type { Message } from "./message.ts";
import { countVotes } from "./quorum.ts";
import type { Campaigner } from "./role.ts";

const AFTER_TRANSFER = new TextEncoder().encode("CampaignTransfer");

/** A tick of a member that does not lead. `random` is from 0 to below 1. */
export function tickElectionTimer(member: Member, random: number): void {
  const { electionTicks } = member.settings;
  member.timeoutTicks ??= electionTicks + Math.floor(random * electionTicks);
  member.elapsedTicks++;
  if (member.elapsedTicks < member.timeoutTicks || !isEligible(member)) return;
  member.elapsedTicks = 0;
  campaign(member);
}

/** Begins with pre-votes, which change no term (thesis 9.6). */
export function campaign(member: Member): void {
  if (!mayCampaign(member)) return;
  member.role = { kind: "pre-candidate", answers: new Map() };
  askVoters(member, "MsgPreVote", member.term + 1, EMPTY_BYTES);
}

/** The leader has asked for this election, so it needs no pre-votes. */
export function campaignAsHeir(member: Member, leader: number): void {
  if (!mayCampaign(member)) return;
  member.report("info", `taking over the lead at the request of ${member.name(leader)}`);
  becomeCandidate(member, AFTER_TRANSFER);
}

/** Whether a request of a higher term would depose a leader that this member still hears (thesis 4.2.3). */
export function wouldDisrupt(member: Member, { context }: Message): boolean {
  if (member.leader === NOBODY || member.elapsedTicks >= member.settings.electionTicks) return false;
  const followsTransfer =
    context.length === AFTER_TRANSFER.length && context.every((byte, at) => byte === AFTER_TRANSFER[at]);
  return !followsTransfer;
}

export function answerVoteRequest(member: Member, request: Message): void {
  const { from, term } = request;
  const isPreVote = request.type === "MsgPreVote";
  const type = isPreVote ? "MsgPreVoteResp" : "MsgVoteResp";
  const objection = objectionTo(member, request);
  if (objection !== null) {
    const asked = isPreVote ? "pre-vote" : "vote";
    member.report("info", `no ${asked} for ${member.name(from)} in term ${term}: ${objection}`);
    return member.answerWhenDurable({ type, to: from, reject: true });
  }
  member.answerWhenDurable({ type, to: from, term });
  if (isPreVote) return;
  member.vote = from;
  member.elapsedTicks = 0;
  member.report("info", `voting for ${member.name(from)} in term ${term}`);
}

export function countAnswer(member: Member, { kind, answers }: Campaigner, answer: Message): void {
  const awaited = kind === "candidate" ? "MsgVoteResp" : "MsgPreVoteResp";
  if (answer.type !== awaited) return;
  if (!answers.has(answer.from)) answers.set(answer.from, !answer.reject);
  const result = countVotes(member.membership, answers);
  if (result === "open") return;
  if (result === "lost") return member.becomeFollower(member.term);
  if (kind === "pre-candidate") return becomeCandidate(member, EMPTY_BYTES);
  // Before its own vote is durable, a crash would let it be elected again for this term.
  if (answers.has(member.id)) becomeLeader(member);
}

function objectionTo(member: Member, { type, from, term, index, logTerm }: Message): string | null {
  if (term < member.term) return "that term is over";
  const isFree = member.vote === NOBODY && member.leader === NOBODY;
  const isForLaterTerm = type === "MsgPreVote" && term > member.term;
  if (member.vote !== from && !isFree && !isForLaterTerm) return "this node has chosen another";
  const { last } = member.log;
  const isUpToDate = logTerm > last.term || (logTerm === last.term && index >= last.index);
  return isUpToDate ? null : "its log is behind";
}

function isEligible(member: Member): boolean {
  return isVoter(member.membership, member.id) && !member.log.waitsForSnapshot;
}

function mayCampaign(member: Member): boolean {
  if (member.role.kind === "leader" || !isEligible(member)) return false;
  if (!member.cursor.hasChangeAhead()) return true;
  member.report("info", "the election waits until a change of membership is applied");
  return false;
}

function becomeCandidate(member: Member, context: Uint8Array): void {
  member.enter({ kind: "candidate", answers: new Map() }, member.term + 1);
  member.vote = member.id;
  member.report("info", `asking for votes in term ${member.term}`);
  askVoters(member, "MsgVote", member.term, context);
}

function askVoters(member: Member, type: "MsgPreVote" | "MsgVote", term: number, context: Uint8Array): void {
  const { index, term: logTerm } = member.log.last;
  for (const to of allVoters(member.membership)) {
    if (to !== member.id) member.send({ type, to, term, index, logTerm, context });
  }
  const ownVote = type === "MsgVote" ? "MsgVoteResp" : "MsgPreVoteResp";
  member.answerWhenDurable({ type: ownVote, to: member.id, term });
}
