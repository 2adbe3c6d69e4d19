import type { NodeId } from "./ids.ts";

/**
 * What the mesh has learnt about the copies of an artifact since it was stored. Jobs and data sets name only its first
 * holders, and the record of an ended job never changes.
 */
export interface Copies {
  /** A digest, or `JOB.ATTEMPT/NODE` for results. */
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
  /** Artifacts that nothing needs any more. */
  readonly forget?: readonly string[];
  /** This node leaves the mesh or was wiped, and no artifact counts on it any more. */
  readonly emptied?: NodeId;
}
