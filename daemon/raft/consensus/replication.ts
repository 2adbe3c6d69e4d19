/** How a leader sends its log to the other members, and commits it. */
import { dataBytes } from "./entry.ts";
import type { Payload } from "./entry.ts";
import type { Feed } from "./feed.ts";
import { invariant } from "./invariant.ts";
import type { Member } from "./member.ts";
import { reachedByQuorum } from "./quorum.ts";
import type { Leader } from "./role.ts";

/** Appends entries of this term and offers them to all. They count for the leader once they are durable. */
export function append(member: Member, leader: Leader, payloads: readonly Payload[]): void {
  const { log, term } = member;
  const end = log.lastIndex;
  const entries = payloads.map(({ type, data }, nth) => ({ term, index: end + 1 + nth, type, data }));
  log.putAfter(end, entries);
  leader.unappliedBytes += dataBytes(payloads);
  member.answerWhenDurable({ type: "MsgAppResp", to: member.id, index: log.lastIndex });
  offerToAll(member, leader);
}

/** Returns whether the commit index has risen. */
export function commitAcknowledged(member: Member, leader: Leader): boolean {
  const { log } = member;
  const index = reachedByQuorum(member.membership, (id) => matchOfVoter(leader, id));
  // An entry of an earlier term can be replaced even when a quorum has it (thesis 3.6.2).
  if (index <= log.commit || log.termAt(index) !== member.term) return false;
  log.commitTo(index);
  return true;
}

export function offerToAll(member: Member, leader: Leader): void {
  for (const [to, feed] of leader.feeds) offer(member, to, feed);
}

/** Sends the member its next entries, even if there are none. */
export function offer(member: Member, to: number, feed: Feed): void {
  sendNext(member, to, feed, true);
}

/** Sends the member its next entries if there are any. Returns whether it has sent something. */
export function topUp(member: Member, to: number, feed: Feed): boolean {
  return sendNext(member, to, feed, false);
}

function matchOfVoter(leader: Leader, id: number): number {
  const feed = leader.feeds.get(id);
  invariant(feed !== undefined, "the leader does not feed one of the voters");
  return feed.match;
}

function sendNext(member: Member, to: number, feed: Feed, evenEmpty: boolean): boolean {
  if (to === member.id || feed.isPaused) return false;
  const { log, settings } = member;
  const index = feed.next - 1;
  const logTerm = log.termAt(index);
  if (logTerm === null) return sendSnapshot(member, to, feed);
  const entries = feed.isWindowFull ? [] : log.read(feed.next, log.lastIndex, settings.messageBytesMax);
  if (entries.length === 0 && !evenEmpty) return false;
  member.send({ type: "MsgApp", to, index, logTerm, entries, commit: log.commit });
  feed.offered(entries, log.commit);
  return true;
}

function sendSnapshot(member: Member, to: number, feed: Feed): boolean {
  if (!feed.heard) return false;
  const snapshot = member.log.snapshotToSend();
  if (snapshot === null) return false;
  member.send({ type: "MsgSnap", to, snapshot });
  feed.snapshotSent(snapshot.metadata.index);
  return true;
}
