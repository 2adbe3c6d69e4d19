/** A leader's heartbeats, and the reads that their answers confirm (thesis 6.4). */
import { EMPTY_BYTES } from "./entry.ts";
import type { Member } from "./member.ts";
import type { Message } from "./message.ts";
import { reachedByQuorum } from "./quorum.ts";
import type { Leader, OpenRead } from "./role.ts";

export const WAITING_READS_MAX = 4096;
const ROUND_BYTES = 8;

export function sendHeartbeats(member: Member, leader: Leader): void {
  const context = leader.openReads.length === 0 ? EMPTY_BYTES : encodeRound(member.lastReadRound);
  for (const [to, feed] of leader.feeds) {
    if (to === member.id) continue;
    // Beyond `match`, the member may have other entries than the leader.
    const commit = Math.min(feed.match, member.log.commit);
    member.send({ type: "MsgHeartbeat", to, commit, context });
    feed.sentCommit = commit;
  }
}

export function startRead(member: Member, leader: Leader, request: Message): void {
  const { log } = member;
  if (leader.heldReads.length + leader.openReads.length >= WAITING_READS_MAX) return;
  // Until then, an earlier leader may have committed more than this one knows.
  if (log.termAt(log.commit) !== member.term) {
    leader.heldReads.push(request);
    return;
  }
  member.lastReadRound++;
  leader.openReads.push({ request, round: member.lastReadRound, index: log.commit });
  sendHeartbeats(member, leader);
  confirmReads(member, leader);
}

export function startHeldReads(member: Member, leader: Leader): void {
  if (leader.heldReads.length === 0) return;
  const held = leader.heldReads;
  leader.heldReads = [];
  for (const request of held) startRead(member, leader, request);
}

/** Counts the round that the answer to a heartbeat names. */
export function countRound(member: Member, leader: Leader, { from, context }: Message): void {
  if (context.length !== ROUND_BYTES) return;
  const round = decodeRound(context);
  const before = leader.answeredRounds.get(from) ?? 0;
  leader.answeredRounds.set(from, Math.max(before, round));
  confirmReads(member, leader);
}

export function confirmReads(member: Member, leader: Leader): void {
  const { openReads, answeredRounds } = leader;
  answeredRounds.set(member.id, member.lastReadRound);
  const round = reachedByQuorum(member.membership, (id) => answeredRounds.get(id) ?? 0);
  const firstOpen = openReads.findIndex((read) => read.round > round);
  const confirmed = openReads.splice(0, firstOpen === -1 ? openReads.length : firstOpen);
  for (const read of confirmed) answerRead(member, read);
}

/** Passes a confirmed read to the driver. Its name is the data of its entry. */
export function deliverRead(member: Member, entries: Message["entries"], index: number): void {
  member.reads.push({ name: entries[0]?.data ?? EMPTY_BYTES, index });
}

function answerRead(member: Member, { request, index }: OpenRead): void {
  const { from, entries } = request;
  if (from === member.id) deliverRead(member, entries, index);
  else member.send({ type: "MsgReadIndexResp", to: from, index, entries });
}

function encodeRound(round: number): Uint8Array {
  const bytes = new Uint8Array(ROUND_BYTES);
  let rest = round;
  for (let at = ROUND_BYTES - 1; rest > 0; at--) {
    bytes[at] = rest % 256;
    rest = Math.floor(rest / 256);
  }
  return bytes;
}

function decodeRound(bytes: Uint8Array): number {
  return bytes.reduce((round, byte) => round * 256 + byte, 0);
}
