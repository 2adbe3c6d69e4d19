import { nodeId, type NodeId } from "./ids.ts";

/**
 * The holders of an artifact. The record of a digest has all of them, from all its uploads. Any other has the changes to
 * the first holders, which the job names.
 */
export interface Copies {
  /** A digest, `resultsKey` or `logsKey`. */
  readonly id: string;
  readonly added: readonly NodeId[];
  /** These have none, although they are named: another machine may have taken the name of a removed node. */
  readonly lacking: readonly NodeId[];
  /** A holder has deleted its copy by its retention policy, so none is replaced. */
  readonly isExpired?: true;
}

export interface NoteCopies {
  readonly kind: "noteCopies";
  readonly at: number;
  readonly changes: readonly { readonly id: string; readonly node: NodeId; readonly isThere: boolean }[];
  /** A node has found these changes on its disk. */
  readonly isAudit?: true;
  /** The node has deleted these copies by its retention policy. */
  readonly isExpiry?: true;
  /** These copies no longer count, so that their nodes may delete them. */
  readonly surplus?: readonly { readonly id: string; readonly node: NodeId }[];
  /** Artifacts that nothing needs any more. */
  readonly forget?: readonly string[];
  /** This node leaves the mesh or was wiped, and no artifact counts on it any more. */
  readonly emptied?: NodeId;
  /** This node has reported all its checkpoints since the restore. */
  readonly reported?: NodeId;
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

/** Whether the id is that of an upload or a checkpoint. */
export function isDigest(id: string): boolean {
  return !id.includes("/");
}
