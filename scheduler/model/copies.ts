import { nodeId, type NodeId } from "./ids.ts";

/**
 * What the mesh has learnt about the copies of an artifact since it was stored. Jobs and data sets name only its first
 * holders, and the record of an ended job never changes.
 */
export interface Copies {
  /** A digest, `resultsKey` or `logsKey`. */
  readonly id: string;
  readonly added: readonly NodeId[];
  /** These have none, although they are named: another machine may have taken the name of a removed node. */
  readonly lacking: readonly NodeId[];
}

/** From format 4 on. */
export interface NoteCopies {
  readonly kind: "noteCopies";
  readonly at: number;
  readonly changes: readonly { readonly id: string; readonly node: NodeId; readonly isThere: boolean }[];
  /** A node has found these changes on its disk. */
  readonly isAudit?: true;
  /** Artifacts that nothing needs any more. */
  readonly forget?: readonly string[];
  /** This node leaves the mesh or was wiped, and no artifact counts on it any more. */
  readonly emptied?: NodeId;
}

const LOGS_PREFIX = "logs/";

/** The logs of all attempts on one node are one artifact, so that a small job adds no record. */
export function logsKey(node: string): string {
  return LOGS_PREFIX + node;
}

/** The reverse of `logsKey`; null for the id of another artifact. */
export function parseLogsKey(id: string): NodeId | null {
  return id.startsWith(LOGS_PREFIX) ? nodeId(id.slice(LOGS_PREFIX.length)) : null;
}
