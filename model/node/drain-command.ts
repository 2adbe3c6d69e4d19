import type { NodeId, PoolId } from "../ids.ts";
import type { Drain } from "./node.ts";
import type { Reservation } from "./reservation.ts";

/** The name under which the mesh drains nodes that their cloud takes away or restarts. */
export const DRAINER = "gpumesh";

/** The nodes take no new work, all of them from the same instant on. */
export interface DrainNodes {
  readonly kind: "drainNodes";
  readonly at: number;
  readonly requestId: string;
  readonly nodes: readonly NodeId[];
  readonly by: string;
  /** Empty if nobody gave a reason. */
  readonly reason: string;
  /** When jobs that still run there are moved (Unix ms); null lets them finish. */
  readonly deadline: number | null;
  /** If absent, a drained node keeps its scope. */
  readonly scope?: NonNullable<Drain["scope"]>;
  /** The mesh makes no machines for this pool either. Only for pools with a plan. */
  readonly pool?: PoolId;
}

export interface ResumeNodes {
  readonly kind: "resumeNodes";
  readonly at: number;
  readonly requestId: string;
  readonly nodes: readonly NodeId[];
  /** As in `DrainNodes`. */
  readonly pool?: PoolId;
}

/** Reserves the nodes for some users and workspaces: all of the nodes, or none. */
export interface ReserveNodes extends Omit<Reservation, "hasBegun"> {
  readonly kind: "reserveNodes";
  readonly at: number;
  readonly requestId: string;
  readonly nodes: readonly NodeId[];
}

export interface ReleaseNodes {
  readonly kind: "releaseNodes";
  readonly at: number;
  readonly requestId: string;
  readonly nodes: readonly NodeId[];
}

/** The node's reservation begins or ends. */
export interface TurnReservation {
  readonly kind: "turnReservation";
  readonly at: number;
  readonly node: NodeId;
}

/** Puts a node without jobs into another pool. */
export interface MoveNode {
  readonly kind: "moveNode";
  readonly at: number;
  readonly requestId: string;
  readonly node: NodeId;
  readonly pool: PoolId;
}
