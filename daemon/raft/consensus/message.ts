import { EMPTY_BYTES } from "./entry.ts";
import type { Entry, EntryId } from "./entry.ts";
import { NOBODY } from "./membership.ts";
import type { ConfState } from "./membership.ts";

export type MessageType =
  | "MsgPreVote"
  | "MsgPreVoteResp"
  | "MsgVote"
  | "MsgVoteResp"
  | "MsgApp"
  | "MsgAppResp"
  | "MsgSnap"
  | "MsgHeartbeat"
  | "MsgHeartbeatResp"
  | "MsgReadIndex"
  | "MsgReadIndexResp"
  | "MsgTransferLeader"
  | "MsgTimeoutNow";

/** The place and the membership of a snapshot. Its records travel beside the core. */
export interface Snapshot {
  readonly data: Uint8Array;
  readonly metadata: EntryId & { readonly confState: ConfState };
}

/** docs/internals/raft-protocol.md says which type uses which fields. */
export interface Message {
  readonly type: MessageType;
  readonly from: number;
  readonly to: number;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** The wire has this field, but no type uses it. */
  readonly vote: number;
  readonly snapshot: Snapshot | null;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly context: Uint8Array;
}

export type MessageFields = Pick<Message, "type" | "to"> & Partial<Message>;

const NO_ENTRIES: readonly Entry[] = [];

/** Completes a message. All get their fields in one order, which keeps the code that reads them fast. */
export function message(fields: MessageFields, from = NOBODY, term = 0): Message {
  return {
    type: fields.type,
    from: fields.from ?? from,
    to: fields.to,
    term: fields.term ?? term,
    index: fields.index ?? 0,
    logTerm: fields.logTerm ?? 0,
    entries: fields.entries ?? NO_ENTRIES,
    commit: fields.commit ?? 0,
    vote: fields.vote ?? NOBODY,
    snapshot: fields.snapshot ?? null,
    reject: fields.reject ?? false,
    rejectHint: fields.rejectHint ?? 0,
    context: fields.context ?? EMPTY_BYTES,
  };
}
