import type { JobId, NodeId } from "../ids.ts";

/** What the mesh would do for a pool now, and why. */
export interface ScalingPlan {
  readonly machines: readonly PlannedMachine[];
  /** Jobs that wait in the pool, and for which it makes no machine. Only the first ones. */
  readonly unserved: readonly JobId[];
}

export interface PlannedMachine {
  /** Null for one that is not ordered yet. */
  readonly name: NodeId | null;
  readonly spot: boolean;
  /** `wait`: until it has joined. */
  readonly action: "order" | "wait" | "keep" | "delete";
  /** When it is deleted (Unix ms); null for now, or for never. */
  readonly at: number | null;
  readonly reason: string;
}

export const UNSERVED_MAX = 10;
