import type { Feed } from "./feed.ts";
import type { Message } from "./message.ts";

export type Role = Follower | Campaigner | Leader;

export interface Follower {
  readonly kind: "follower";
  /** NOBODY if none is known. */
  leader: number;
}

export interface Campaigner {
  readonly kind: "pre-candidate" | "candidate";
  /** For each member that has answered, whether it has granted its vote. */
  readonly answers: Map<number, boolean>;
}

export interface Leader {
  readonly kind: "leader";
  /** One for each member, the leader included, in ascending order. */
  feeds: ReadonlyMap<number, Feed>;
  ticksSinceHeartbeat: number;
  /** The member to which the lead is being transferred, or NOBODY. */
  heir: number;
  /** No entry after this one is a change of membership. */
  changesEndAt: number;
  /** The data that this leader has appended, less all that it has applied. */
  unappliedBytes: number;
  /** Requests for reads that wait for the first commit of this term. */
  heldReads: Message[];
  /** Reads that wait for a quorum, the oldest first. */
  readonly openReads: OpenRead[];
  /** The newest read round that each member has answered. */
  readonly answeredRounds: Map<number, number>;
}

export interface OpenRead {
  readonly request: Message;
  readonly round: number;
  /** The commit index when its round was opened. */
  readonly index: number;
}
