import type * as schemas from "../schemas.ts";
import type { Gpu } from "./inventory.ts";
import type { JobId, NodeId, PoolId, Session } from "../ids.ts";
import type { Reservation } from "./reservation.ts";
import { describeRdmaLoss, type RdmaLoss } from "./rdma.ts";

/** What a daemon reports about itself when it registers. */
export interface NodeFacts extends schemas.Inferred<typeof schemas.nodeFacts> {
  /** The choice of its pool from which the machine comes. `apply` sets it, and no daemon sends it. */
  readonly choice?: string;
}

/** Whether a node can mount volumes of one kind. */
export type VolumeSupport = NonNullable<NodeFacts["volumes"]>[number];

/** The most faults that one machine reports at the same time. */
export const NODE_FAULTS_MAX = 20;

/** The kind of the fault of a node whose scratch disk is not mounted. Its artifacts count as out of reach. */
export const SCRATCH_FAULT = "scratch";

/** The kind of the fault of a node that can only dial out. */
export const UNREACHABLE_FAULT = "unreachable";

export function isUnreachable({ facts }: Pick<NodeRecord, "facts">): boolean {
  return facts?.faults?.some(({ kind }) => kind === UNREACHABLE_FAULT) === true;
}

/** The site of the mesh's first node. */
export const FIRST_SITE = 1;

export type NodeFault = NonNullable<NodeFacts["faults"]>[number];

/** Whether the node's cloud has announced that it takes the machine away or restarts it. */
export function hasNotice(node: Pick<NodeRecord, "facts"> | undefined): boolean {
  return node?.facts?.faults?.some(({ notice, stopsJobs }) => notice !== undefined && stopsJobs) === true;
}

export interface MissingGpu extends Pick<Gpu, "uuid" | "name" | "pciBusId"> {
  /** Unix ms. */
  readonly since: number;
}

/** A job that failed on the node and then succeeded without it. */
export interface Suspicion {
  readonly job: JobId;
  /** When it succeeded, Unix ms. */
  readonly at: number;
  /** Why it had failed. */
  readonly reason: string;
}

/** After this many jobs in a row that succeeded only elsewhere, the node counts as the cause. */
export const SUSPICIONS_MAX = 3;

export function isSuspect({ suspicions = [] }: Pick<NodeRecord, "suspicions">): boolean {
  return suspicions.length >= SUSPICIONS_MAX;
}

/** Jobs keep failing there. The node may not be the cause, so it is only chosen last. */
export function keepsFailing({ failedJobs = [] }: Pick<NodeRecord, "failedJobs">): boolean {
  return failedJobs.length >= SUSPICIONS_MAX;
}

/** Why a machine whose daemon answers takes no jobs; null if nothing speaks against it. */
export function illnessOf(
  node: Pick<NodeRecord, "id" | "facts" | "suspicions" | "rdmaLoss">,
): Silence | null {
  const fault = node.facts?.faults?.find(({ stopsJobs }) => stopsJobs);
  if (fault !== undefined) return fault;
  const { id, facts, rdmaLoss } = node;
  if (rdmaLoss !== undefined)
    return { since: rdmaLoss.since, reason: describeRdmaLoss(id, rdmaLoss, facts?.inventory.rdma) };
  const last = node.suspicions?.at(-1);
  if (last === undefined || !isSuspect(node)) return null;
  const jobs = (node.suspicions ?? []).map(({ job }) => job).join(", ");
  const next = `check the node, then run: gpumesh node clear ${node.id} --reason TEXT`;
  return {
    since: last.at,
    reason: `jobs ${jobs} failed there and then succeeded elsewhere; the last one failed because: ${last.reason}; ${next}`,
  };
}

/** Whether the node's daemon answers, has what its pool asks for, and finds no fault. */
export function isReady(node: NodeRecord): boolean {
  const { state, awaitsSetup, lacksVolumes } = node;
  const isPrepared = awaitsSetup !== true && lacksVolumes === undefined;
  return state.kind === "ready" && state.silence === null && isPrepared && illnessOf(node) === null;
}

/** Each variant carries only the data of that state. "Idle" and "busy" are derived from the allocations. */
export type NodeState =
  /** Admitted to the mesh with a certificate; its daemon has not registered yet. */
  | { readonly kind: "joining"; readonly since: number }
  | { readonly kind: "ready"; readonly since: number; readonly silence: Silence | null }
  | {
      readonly kind: "lost";
      readonly since: number;
      readonly reason: string;
      /** An operator has confirmed that the machine is off; else it may still run and only be out of reach. */
      readonly dead: boolean;
      /** How long leaders had waited for the node at `at` (Unix ms). Absent for 0 at `since`. */
      readonly waited?: { readonly ms: number; readonly at: number };
    };

/** Why a node takes no new work, although its ranks may still run. */
export interface Silence {
  readonly since: number;
  readonly reason: string;
}

/**
 * Whether users want the node as a voter. `automatic`: the mesh decides. `preferred`: it is chosen before other
 * nodes that could vote. `barred`: it does not vote, unless no other node can take its place.
 */
export type VoteWish = "automatic" | "preferred" | "barred";

/** An operator wants the node to be free. Times are Unix ms. */
export interface Drain {
  readonly since: number;
  readonly by: string;
  /** Empty if nobody gave a reason. */
  readonly reason: string;
  /** When gangs that still run there end and are placed again; null lets them finish. */
  readonly deadline: number | null;
  /** Whether the operator named the node or its pool. Absent in the drains of early releases, and in those that the mesh begins. */
  readonly scope?: "node" | "pool";
}

/** An operator removes the node from the mesh. */
export interface Leaving {
  readonly since: number;
  readonly by: string;
  /** The mesh refuses the node before it is proven that its jobs have ended. */
  readonly atOnce?: true;
  /** Artifacts may still count on its copies. */
  readonly holdsArtifacts?: true;
}

export interface NodeRecord {
  readonly id: NodeId;
  /** The node's number as a raft voter; never reused. */
  readonly number: number;
  readonly session: Session;
  /**
   * A counter that rises with every change that may forbid a placement: loss, drain, reservation, changed capacity,
   * pool, labels or address. Allocations and freed capacity do not raise it. A placement that was planned on an older
   * value is refused at commit.
   */
  readonly placeable: number;
  readonly vote: VoteWish;
  /** Set while the node takes no new work. It outlives the node's session. */
  readonly drain: Drain | null;
  /** Absent for none. It outlives the node's session. */
  readonly reservation?: Reservation;
  /**
   * When the mesh was recovered without this member (Unix ms), else null. Its data folder holds another history, so
   * it never returns under its name.
   */
  readonly leftBehindAt: number | null;
  /** Set while the node leaves the mesh for good. It takes no work and does not vote. Then the mesh forgets it. */
  readonly leaving?: Leaving;
  /** A restore has given its name to an empty machine, and artifacts may still count on it. */
  readonly isWiped?: true;
  /** It has not reported its checkpoints since a restore. */
  readonly owesReport?: true;
  /** Its certificates carry its number, so that they can be refused even if another machine gets its name. */
  readonly numbered?: true;
  readonly state: NodeState;
  /** Null until the daemon has registered for the first time. */
  readonly facts: NodeFacts | null;
  /**
   * An operator has moved the node to `facts.pool`, at this raft index. That holds for as long as its daemon registers
   * with the pool `configured`.
   */
  readonly moved?: { readonly index: number; readonly configured: PoolId };
  /** The node takes no jobs until it has run its pool's set-up task. */
  readonly awaitsSetup?: true;
  /** Why the node cannot mount the volumes of its pool, and so takes no jobs; absent if it can. */
  readonly lacksVolumes?: string;
  /** GPUs that the node had and that have disappeared, until they return or an operator clears the node; absent for none. */
  readonly missingGpus?: readonly MissingGpu[];
  /** The node takes no jobs until its RDMA ports recover or an operator clears it. */
  readonly rdmaLoss?: RdmaLoss;
  /** GPUs that are not healthy, and since when (Unix ms); absent for none. */
  readonly sickGpus?: readonly { readonly uuid: string; readonly since: number }[];
  /** Who last cleared the node, and why. */
  readonly cleared?: { readonly at: number; readonly by: string; readonly reason: string };
  /**
   * Newest last, at most `SUSPICIONS_MAX`; absent for none. They outlive the node's session. A job that succeeds there
   * removes them.
   */
  readonly suspicions?: readonly Suspicion[];
  /** The last jobs that have failed there since one succeeded, at most `SUSPICIONS_MAX`. */
  readonly failedJobs?: readonly JobId[];
}

/**
 * Memory (MiB) of the node that jobs may get. The system and the daemon keep 1 GiB, or a quarter of a small machine.
 * The result is whole GiB, so that machines of the same kind count as equal.
 */
export function memoryForJobs({ facts }: NodeRecord): number {
  const all = facts?.inventory.memoryMiB ?? 0;
  return Math.floor((all - Math.min(1_024, all / 4)) / 1_024) * 1_024;
}

/** How much of that memory one job holds, and frees when it leaves. */
export function memoryHeldBy(
  node: NodeRecord,
  { wholeNode, memoryMiB }: { readonly wholeNode: boolean; readonly memoryMiB: number },
): number {
  return wholeNode ? memoryForJobs(node) : memoryMiB;
}
