export type EntryType = "EntryNormal" | "EntryConfChange" | "EntryConfChangeV2";

/** A place in the log. Two logs that have the same one agree up to there. */
export interface EntryId {
  readonly index: number;
  readonly term: number;
}

/** An entry before a leader has given it a place. */
export interface Payload {
  readonly type: EntryType;
  readonly data: Uint8Array;
}

export interface Entry extends EntryId, Payload {}

export const EMPTY_BYTES: Uint8Array = new Uint8Array();

/** Counted for each entry beside its data, so that many empty ones fill a message too. */
export const ENTRY_OVERHEAD_BYTES = 16;

export function dataBytes(entries: readonly Payload[]): number {
  let bytes = 0;
  for (const { data } of entries) bytes += data.length;
  return bytes;
}

export function bytesWithOverhead(entries: readonly Payload[]): number {
  return dataBytes(entries) + entries.length * ENTRY_OVERHEAD_BYTES;
}
