import type { NodeId } from "../../model/ids.ts";

/** Why a job does not run. `summary` is one line for users; the other fields hold the same facts as data. */
export type WaitReason =
  /** Queued, but not placed before `until` (Unix ms): attempts in a row were interrupted or not prepared. */
  | { readonly kind: "rest"; readonly summary: string; readonly until: number }
  /** Queued, because its workspace or its user has used up a quota of the pool. */
  | { readonly kind: "quota"; readonly summary: string }
  /** Queued until a user releases it. */
  | { readonly kind: "held"; readonly summary: string }
  /** Queued until its begin time (Unix ms). */
  | { readonly kind: "begin"; readonly summary: string; readonly until: number }
  /** Queued until a node has downloaded its files from the hub. */
  | { readonly kind: "download"; readonly summary: string }
  /** Queued until other jobs have ended. */
  | { readonly kind: "dependency"; readonly summary: string }
  /** Queued, because as many tasks of its array are running as may run at one time. */
  | { readonly kind: "array"; readonly summary: string }
  /** Queued. The job is placed once `available` is at least `needed.nodes`. */
  | {
      readonly kind: "resources";
      readonly summary: string;
      /** In a job with components: the one that the other fields are about. Absent if each would fit alone. */
      readonly component?: string;
      readonly needed: Demand;
      /** Nodes that would take a part of the job now. Where the nodes have to share a label, the most that do. */
      readonly available: number;
      /** At most `NODES_LISTED_MAX`: nodes of the job's pool first, and among them first those that do not fit. */
      readonly nodes: readonly NodeFit[];
      /** Why an earlier attempt ended, so that the job is queued again; null on the first attempt. */
      readonly because: string | null;
    }
  /** Queued, with a place kept for it on these nodes, which other jobs are leaving. */
  | { readonly kind: "room"; readonly summary: string; readonly nodes: readonly NodeId[] }
  /** Starting. These nodes have not yet reported that their part is prepared. */
  | { readonly kind: "preparing"; readonly summary: string; readonly nodes: readonly NodeId[] }
  /** Running or terminating. These of its nodes are lost, and the leader waits for them. */
  | { readonly kind: "paused"; readonly summary: string; readonly nodes: readonly NodeId[] }
  /** Running. These of its nodes are lost, but not fenced. */
  | { readonly kind: "outOfTouch"; readonly summary: string; readonly nodes: readonly NodeId[] }
  /** Terminating. It is not yet proven that nothing of the job runs on these nodes. */
  | { readonly kind: "stopping"; readonly summary: string; readonly nodes: readonly NodeId[] };

/** What the gang asks of each of `nodes` nodes. For whole nodes, `gpusPerNode` is the minimum. */
export interface Demand {
  readonly nodes: number;
  readonly gpusPerNode: number;
  readonly slotsPerNode: number;
  readonly wholeNodes: boolean;
}

export interface NodeFit {
  readonly node: NodeId;
  readonly fits: boolean;
  readonly reason: string;
}
