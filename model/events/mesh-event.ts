import type { Displacement } from "../job/preemption.ts";
import type { JobId, NodeId, PoolId } from "../ids.ts";
import type { MachineState } from "../pool/machine.ts";

/** Something that has happened to a job, a node, a pool or the lead. */
export interface MeshEvent {
  /** `INDEX.PLACE`: the command that caused it, and the event's place among those of that command. Alike on all voters. */
  readonly id: string;
  /** Unix ms. */
  readonly at: number;
  readonly kind: EventKind;
  readonly job?: JobId;
  /** The array of which the job is a member. */
  readonly array?: JobId;
  /** The node that it is about, or the nodes of the job; at most `EVENT_NODES_MAX`. */
  readonly nodes?: readonly NodeId[];
  readonly pool?: PoolId;
  /** The workspace of the job or pool; absent for what concerns everybody. */
  readonly workspace?: string;
  /** Who submitted the job. */
  readonly user?: string;
  /** For `job.requeued`: another job has preempted it. */
  readonly preempted?: true;
  /** An attempt with GPUs has ended: when it was placed, and the indexes of its GPUs on each of `nodes`. */
  readonly released?: {
    readonly placedAt: number;
    readonly gpus: readonly (readonly number[])[];
    readonly outcome?: Displacement;
  };
  /** For `pool.machine`: its state after and before the change, and whether its cloud has taken it away. */
  readonly machine?: {
    readonly is: MachineState["kind"] | "gone";
    readonly was?: MachineState["kind"];
    readonly spot: boolean;
    readonly choice?: string;
    readonly evicted?: true;
  };
  /** One line for users. */
  readonly text: string;
}

export const EVENT_KINDS = [
  "job.submitted",
  "job.starting",
  "job.running",
  "job.paused",
  "job.resumed",
  "job.checkpointed",
  "job.hung",
  "job.idle",
  "job.warning",
  "job.requeued",
  "job.succeeded",
  "job.failed",
  "job.cancelled",
  "job.exportFailed",
  "node.joined",
  "node.ready",
  "node.preparing",
  "node.draining",
  "node.unhealthy",
  "node.lost",
  "node.removed",
  "pool.machine",
  "pool.trouble",
  "mesh.leader",
] as const;
export type EventKind = (typeof EVENT_KINDS)[number];

export const EVENT_NODES_MAX = 100;

/** Whether the event with the first id came after the one with the second. */
export function isLater(id: string, than: string): boolean {
  const [index = 0, place = 0] = id.split(".").map(Number);
  const [thanIndex = 0, thanPlace = 0] = than.split(".").map(Number);
  return index > thanIndex || (index === thanIndex && place > thanPlace);
}

/** @param index that of the first entry of the term, which is no command and so has no other event */
export function eventOfLead(leader: NodeId, term: number, index: number, at: number): MeshEvent {
  const text = `${leader} leads the mesh (term ${term})`;
  return { id: `${index}.0`, at, kind: "mesh.leader", nodes: [leader], text };
}
