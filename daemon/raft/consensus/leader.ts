/** A leader's reactions to ticks, messages and changes of membership. */
import type { OperatorLine } from "./effects.ts";
import { Feed } from "./feed.ts";
import { confirmReads, countRound, sendHeartbeats, startHeldReads, startRead } from "./heartbeats.ts";
import type { Member } from "./member.ts";
import { allMembers, isVoter, NOBODY } from "./membership.ts";
import type { Message } from "./message.ts";
import { EMPTY_ENTRY } from "./proposals.ts";
import { isQuorum } from "./quorum.ts";
import { append, commitAcknowledged, offer, offerToAll, topUp } from "./replication.ts";
import type { Leader } from "./role.ts";

export function becomeLeader(member: Member): void {
  const end = member.log.lastIndex;
  const feeds = new Map<number, Feed>();
  for (const id of allMembers(member.membership)) {
    const feed = new Feed(end + 1, member.settings);
    feeds.set(id, feed);
    if (id !== member.id) continue;
    feed.match = end;
    feed.stream();
  }
  const leader: Leader = {
    kind: "leader",
    feeds,
    ticksSinceHeartbeat: 0,
    heir: NOBODY,
    changesEndAt: end,
    unappliedBytes: 0,
    heldReads: [],
    openReads: [],
    answeredRounds: new Map(),
  };
  member.enter(leader, member.term);
  member.report("info", `elected leader for term ${member.term}`);
  append(member, leader, [EMPTY_ENTRY]);
}

export function tickAsLeader(member: Member, leader: Leader): void {
  const { electionTicks, heartbeatTicks } = member.settings;
  member.elapsedTicks++;
  leader.ticksSinceHeartbeat++;
  if (member.elapsedTicks >= electionTicks) {
    const isHeard = (id: number): boolean => id === member.id || leader.feeds.get(id)?.heard === true;
    if (!isQuorum(member.membership, isHeard))
      return resign(member, "warn", "no quorum of voters has answered in time");
    beginPeriod(member, leader);
  }
  if (leader.ticksSinceHeartbeat < heartbeatTicks) return;
  leader.ticksSinceHeartbeat = 0;
  sendHeartbeats(member, leader);
}

export function receiveAsLeader(member: Member, leader: Leader, received: Message): void {
  const { type, from } = received;
  if (type === "MsgReadIndex") return startRead(member, leader, received);
  if (type === "MsgTransferLeader") return transferLead(member, leader, from);
  const feed = leader.feeds.get(from);
  if (feed === undefined || (type !== "MsgAppResp" && type !== "MsgHeartbeatResp")) return;
  feed.heard = true;
  if (type === "MsgHeartbeatResp") takeHeartbeatAnswer(member, leader, feed, received);
  else if (received.reject) takeRejection(member, feed, received);
  else takeAcknowledgement(member, leader, feed, received);
}

/** Follows the membership that the member has just adopted. The feeds of `removed` members are forgotten. */
export function followMembership(member: Member, leader: Leader, removed: readonly number[]): void {
  const { membership } = member;
  if (!isVoter(membership, member.id)) return resign(member, "info", "this node is no voter any more");
  const feeds = new Map<number, Feed>();
  for (const id of allMembers(membership)) {
    const known = removed.includes(id) ? undefined : leader.feeds.get(id);
    feeds.set(id, known ?? feedNewMember(member));
  }
  leader.feeds = feeds;
  if (commitAcknowledged(member, leader)) offerToAll(member, leader);
  else for (const [to, feed] of feeds) topUp(member, to, feed);
  if (!isVoter(membership, leader.heir)) leader.heir = NOBODY;
  confirmReads(member, leader);
}

function feedNewMember(member: Member): Feed {
  const feed = new Feed(member.log.lastIndex, member.settings);
  // It has had no time to answer, and must not cost the leader its quorum.
  feed.heard = true;
  return feed;
}

function resign(member: Member, level: OperatorLine["level"], reason: string): void {
  member.report(level, `giving up the lead in term ${member.term}: ${reason}`);
  member.becomeFollower(member.term);
}

function beginPeriod(member: Member, leader: Leader): void {
  member.elapsedTicks = 0;
  for (const feed of leader.feeds.values()) feed.heard = false;
  if (leader.heir === NOBODY) return;
  member.report("info", `${member.name(leader.heir)} has not taken over the lead in time`);
  leader.heir = NOBODY;
}

function takeAcknowledgement(member: Member, leader: Leader, feed: Feed, { from, index }: Message): void {
  const { log } = member;
  if (!feed.acknowledged(index, log.firstIndex)) return;
  if (commitAcknowledged(member, leader)) {
    startHeldReads(member, leader);
    offerToAll(member, leader);
  } else if (feed.sentCommit < Math.min(log.commit, feed.next - 1)) {
    offer(member, from, feed);
  }
  let hasSent = true;
  while (hasSent) hasSent = topUp(member, from, feed);
  if (from === leader.heir && feed.match === log.lastIndex) member.send({ type: "MsgTimeoutNow", to: from });
}

function takeRejection(member: Member, feed: Feed, { from, index, rejectHint, logTerm }: Message): void {
  const hint = logTerm === 0 ? rejectHint : member.log.walkBack(rejectHint, logTerm).index;
  if (feed.rejected(index, hint)) offer(member, from, feed);
}

function takeHeartbeatAnswer(member: Member, leader: Leader, feed: Feed, answer: Message): void {
  feed.resume();
  if (feed.way === "probing" || feed.match < member.log.lastIndex) offer(member, answer.from, feed);
  countRound(member, leader, answer);
}

function transferLead(member: Member, leader: Leader, to: number): void {
  const feed = leader.feeds.get(to);
  if (feed === undefined || !isVoter(member.membership, to) || to === leader.heir) return;
  if (to === member.id) {
    leader.heir = NOBODY;
    return;
  }
  leader.heir = to;
  member.elapsedTicks = 0;
  member.report("info", `handing the lead to ${member.name(to)}`);
  if (feed.match === member.log.lastIndex) member.send({ type: "MsgTimeoutNow", to });
  else offer(member, to, feed);
}
