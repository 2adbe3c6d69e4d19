/** How commands and changes of membership enter a leader's log. */
import { encodeChange, LEAVE_JOINT } from "./change-entry.ts";
import type { Change } from "./change-entry.ts";
import { dataBytes, EMPTY_BYTES } from "./entry.ts";
import type { Payload } from "./entry.ts";
import type { Member } from "./member.ts";
import { isJoint, NOBODY } from "./membership.ts";
import { append } from "./replication.ts";
import type { Leader } from "./role.ts";

/** Why a proposal has not entered the log. */
export type Refusal = "not leader" | "transfer" | "backlog";

export const EMPTY_ENTRY: Payload = { type: "EntryNormal", data: EMPTY_BYTES };

export function propose(member: Member, leader: Leader, payloads: readonly Payload[]): Refusal | null {
  if (leader.heir !== NOBODY) return "transfer";
  const bytes = dataBytes(payloads);
  const exceeds = leader.unappliedBytes + bytes > member.settings.uncommittedBytesMax;
  if (exceeds && bytes > 0 && leader.unappliedBytes > 0) return "backlog";
  append(member, leader, payloads);
  return null;
}

export function proposeChange(member: Member, leader: Leader, change: Change): Refusal | null {
  const obstacle = obstacleToChange(member, leader, change);
  const payload = obstacle === null ? encodeChange(change) : EMPTY_ENTRY;
  const refusal = propose(member, leader, [payload]);
  if (refusal !== null) return refusal;
  if (obstacle === null) leader.changesEndAt = member.log.lastIndex;
  else member.report("warn", `a change of membership is left out: ${obstacle}`);
  return null;
}

/** A proposal that is refused here is made again when more is applied. */
export function leaveJointIfDue(member: Member, leader: Leader): void {
  if (!member.membership.autoLeave || mayHaveUnappliedChange(member, leader)) return;
  const refusal = proposeChange(member, leader, LEAVE_JOINT);
  if (refusal === null) member.report("info", "proposing to finish the joint change of membership");
}

function obstacleToChange(member: Member, leader: Leader, { changes }: Change): string | null {
  if (mayHaveUnappliedChange(member, leader)) return "an earlier one may not be applied yet";
  if (isJoint(member.membership)) return changes.length > 0 ? "a joint change is not finished" : null;
  return changes.length > 0 ? null : "it has no steps";
}

function mayHaveUnappliedChange(member: Member, leader: Leader): boolean {
  return leader.changesEndAt > member.cursor.applied;
}
