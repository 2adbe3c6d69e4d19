import type { NodeId } from "../ids.ts";

/* The commands about who may no longer be in the mesh; see Command. */

/** The token admits no more machines. */
export interface RevokeJoinToken {
  readonly kind: "revokeJoinToken";
  readonly at: number;
  readonly id: string;
  readonly by: string;
}

/** The node leaves the mesh for good: it is drained at once, and gives up its vote. */
export interface RemoveNode {
  readonly kind: "removeNode";
  readonly at: number;
  readonly requestId: string;
  readonly node: NodeId;
  readonly by: string;
  /** See `Leaving`. */
  readonly atOnce?: true;
}

/** Nothing runs on a leaving node any more, and it has no part in consensus. */
export interface ForgetNode {
  readonly kind: "forgetNode";
  readonly at: number;
  readonly node: NodeId;
}
