/** Renders the outputs of both cores as lines, which are compared and shown where they differ. */
import type { HardState } from "../../daemon/raft/consensus/durable-log.ts";
import type { Effects } from "../../daemon/raft/consensus/effects.ts";
import type { Entry } from "../../daemon/raft/consensus/entry.ts";
import type { ConfState } from "../../daemon/raft/consensus/membership.ts";
import type { Snapshot } from "../../daemon/raft/consensus/message.ts";
import type { CoreStatus } from "../../daemon/raft/consensus/raft-core.ts";
import type { OldCore, OldMessage, OldNode, OldReady } from "./old-core.ts";

type AnyMessage = Omit<OldMessage, "responses">;

const OLD_ROLES: Readonly<Record<string, CoreStatus["role"]>> = {
  StateFollower: "follower",
  StatePreCandidate: "pre-candidate",
  StateCandidate: "candidate",
  StateLeader: "leader",
};

export function showStatus(status: CoreStatus, matches: ReadonlyMap<number, number>): string {
  const held = [...matches].toSorted(([a], [b]) => a - b).join(" ");
  return `${status.role} under ${status.leader}, ${showHardState(status)}, matches ${held}`;
}

export function showOldStatus(node: OldNode): string {
  const { term, vote, commit, lead, raftState } = node.basicStatus();
  const role = OLD_ROLES[raftState];
  if (role === undefined) throw new Error(`${raftState} is no role`);
  const matches = new Map<number, number>();
  for (const [id, { match }] of node.status().progress) matches.set(id, match);
  return showStatus({ term, vote, commit, role, leader: lead }, matches);
}

export function showEffects({ messages, write, toApply, reads }: Effects): string {
  const lines = showMessages("send", messages);
  if (write !== null) {
    lines.push(showWrite(write.hardState, write.snapshot, write.entries));
    lines.push(...showMessages("then", [...write.answers, ...write.receipt.ownAnswers]));
  }
  if (toApply.length > 0) lines.push(`apply ${showEntries(toApply)}`);
  for (const { name, index } of reads) lines.push(`read ${showBytes(name)} at ${index}`);
  return lines.join("\n");
}

export function showReady(old: OldCore, { messages, readStates }: OldReady): string {
  const isLocal = (id: number): boolean => id === old.LOCAL_APPEND_THREAD || id === old.LOCAL_APPLY_THREAD;
  const toPeers = messages.filter(({ to }) => !isLocal(to));
  const lines = showMessages("send", toPeers);
  for (const write of messages.filter(({ to }) => to === old.LOCAL_APPEND_THREAD)) {
    const answers = write.responses.filter(({ from }) => !isLocal(from));
    lines.push(showWrite(write.term === 0 ? null : write, write.snapshot, write.entries));
    lines.push(...showMessages("then", answers));
  }
  for (const { to, entries } of messages) {
    if (to === old.LOCAL_APPLY_THREAD) lines.push(`apply ${showEntries(entries)}`);
  }
  for (const { requestCtx, index } of readStates) lines.push(`read ${showBytes(requestCtx)} at ${index}`);
  return lines.join("\n");
}

export function showMessage(message: AnyMessage): string {
  const { type, from, to, term, index, logTerm, commit, vote, reject, rejectHint } = message;
  const place = `term ${term} at ${index}/${logTerm} commit ${commit} vote ${vote}`;
  const load = `${showEntries(message.entries)} <${showBytes(message.context)}> ${showSnapshot(message.snapshot)}`;
  return `${type} ${from}>${to} ${place} reject ${reject} ${rejectHint} ${load}`;
}

export function showMembership(membership: ConfState): string {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = membership;
  return JSON.stringify([voters, votersOutgoing, learners, learnersNext, autoLeave]);
}

/** Only messages to the same member have an order. */
function showMessages(verb: string, messages: readonly AnyMessage[]): string[] {
  return messages.toSorted((a, b) => a.to - b.to).map((message) => `${verb} ${showMessage(message)}`);
}

function showWrite(
  hardState: HardState | null,
  snapshot: Snapshot | null,
  entries: readonly Entry[],
): string {
  return `write ${hardState === null ? "" : showHardState(hardState)} ${showSnapshot(snapshot)} ${showEntries(entries)}`;
}

function showHardState({ term, vote, commit }: HardState): string {
  return `term ${term} vote ${vote} commit ${commit}`;
}

function showSnapshot(snapshot: Snapshot | null): string {
  if (snapshot === null) return "";
  const { index, term, confState } = snapshot.metadata;
  return `snapshot ${index}/${term} ${showMembership(confState)} ${showBytes(snapshot.data)}`;
}

function showEntries(entries: readonly Entry[]): string {
  return `[${entries.map(({ index, term, type, data }) => `${index}/${term} ${type} ${showBytes(data)}`).join(", ")}]`;
}

function showBytes(bytes: Uint8Array): string {
  return bytes.length === 0 ? "" : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex");
}
