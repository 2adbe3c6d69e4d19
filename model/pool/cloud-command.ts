import type { JobId, NodeId, PoolId } from "../ids.ts";
import type { Machine } from "./machine.ts";
import type { PlanChange, PoolPlan, Problem } from "./pool-plan.ts";
import type { ProviderRecord } from "./provider.ts";
import type { MissingTool } from "../job/needed-tools.ts";

/* The commands about machines that the mesh makes; see Command. */

export type CloudCommand =
  | CreatePool
  | ChangePool
  | DeletePool
  | SetProvider
  | AskMachine
  | NoteMachine
  | GiveUpMachine
  | ForgetMachine
  | NoteStrays
  | NoteTrouble;

export interface CreatePool {
  readonly kind: "createPool";
  readonly at: number;
  readonly requestId: string;
  readonly plan: Omit<PoolPlan, "seen" | "joinedAfterMs" | "drained" | "trouble" | "failures" | "leaving">;
}

/** Also ends the pause after a failure of the provider. */
export interface ChangePool {
  readonly kind: "changePool";
  readonly at: number;
  readonly requestId: string;
  readonly pool: PoolId;
  readonly change: PlanChange;
}

/** All machines of the pool go, and then the pool. Machines that joined by hand stay. */
export interface DeletePool {
  readonly kind: "deletePool";
  readonly at: number;
  readonly requestId: string;
  readonly pool: PoolId;
  /** Jobs that run there are queued again; else they may finish. */
  readonly atOnce: boolean;
  /** The pool stays until `NoteStrays.isFinal`, or a deletion without this field. */
  readonly awaitsList?: true;
}

export interface SetProvider {
  readonly kind: "setProvider";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  /** Null removes the provider. */
  readonly provider: ProviderRecord | null;
}

/** One more machine is wanted. The command gives it its name. */
export interface AskMachine {
  readonly kind: "askMachine";
  readonly at: number;
  readonly pool: PoolId;
  readonly spot: boolean;
  readonly choice?: string;
  /** The job that needs it. */
  readonly job?: JobId;
}

/**
 * `made`: the provider has it. `joined`: its daemon has registered. `needed` and `idle`: whether a job needs it.
 * `proven` and `failed`: the result of its probation. `evacuating`: it goes once its files are moved.
 * `undeleted`: the provider has refused to delete it.
 */
export interface NoteMachine {
  readonly kind: "noteMachine";
  readonly at: number;
  readonly machine: NodeId;
  readonly is:
    | "made"
    | "joined"
    | "needed"
    | "idle"
    | "proven"
    | "failed"
    | "evacuating"
    | "audited"
    | "undeleted";
  /** With `audited`. */
  readonly audit?: NonNullable<Machine["audit"]>;
  /** With `failed`: the machine is of no use only to jobs that need one of these. */
  readonly missingTools?: readonly MissingTool[];
  /** Why it has failed, or is not deleted. */
  readonly cause?: string;
}

/**
 * The machine is no longer wanted. From then on it may be deleted, and this is never taken back. It is
 * refused while the deletion gate keeps the machine, unless its pool is deleted at once.
 */
export interface GiveUpMachine {
  readonly kind: "giveUpMachine";
  readonly at: number;
  readonly machine: NodeId;
  readonly reason: string;
  /** Jobs that run there are queued again; without it, the command is refused if there are any. */
  readonly atOnce?: true;
  /** Its state in the provider's list. The gate may keep a stopped machine, but none that the cloud deletes. */
  readonly evicted?: "stopped" | "deleting";
  /** Why the provider did not make it. */
  readonly problem?: Problem;
  /** It is a part of a gang that the provider could not complete. */
  readonly partial?: true;
  /** The reason counts against a machine on probation. */
  readonly failed?: true;
}

/** The provider no longer has the machine, so everything that ran there is dead. */
export interface ForgetMachine {
  readonly kind: "forgetMachine";
  readonly at: number;
  readonly machine: NodeId;
}

/** Sets `PoolPlan.strays`. */
export interface NoteStrays {
  readonly kind: "noteStrays";
  readonly at: number;
  readonly pool: PoolId;
  readonly strays: readonly string[];
  /** All its places were listed after its deletion, and nothing is left. */
  readonly isFinal: boolean;
}

/** The provider does not answer for the pool; null once it does. */
export interface NoteTrouble {
  readonly kind: "noteTrouble";
  readonly at: number;
  readonly pool: PoolId;
  readonly problem: Problem | null;
  /** It is only about the list of this choice, or of a pool without choices. */
  readonly place?: { readonly choice?: string };
}
