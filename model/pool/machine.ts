import { nodeId, type JobId, type NodeId, type PoolId } from "../ids.ts";

/**
 * A machine that the mesh makes for a pool. Its record is there before the provider is asked for it, and goes when the
 * provider no longer lists it. Its name is never used again.
 */
export interface Machine {
  /** Also the name of its node, and the machine's name at the provider. */
  readonly name: NodeId;
  readonly pool: PoolId;
  readonly spot: boolean;
  /** The name of its pool's choice. */
  readonly choice?: string;
  /** Since when (Unix ms) it is paid for and has no job, even if one waits for it; absent while it has one. */
  readonly unusedSince?: number;
  readonly state: MachineState;
  /** When the mesh wanted it first (Unix ms); absent if unknown. */
  readonly askedAt?: number;
  /** Since when (Unix ms) no job runs there or waits for it; null while one does. */
  readonly idleSince: number | null;
  /** Set until a job has run to its end there, or it has been healthy for `PROBATION_MS`. */
  readonly probation?: {
    /** The job for which it was ordered; absent for one of the pool's fewest. */
    readonly job?: JobId;
    /** Why it has failed. It may still recover. */
    readonly failure?: string;
  };
  /** No job has started on it yet. */
  readonly isUnused?: true;
  /** Since when (Unix ms) it stays only until its logs and results are moved. */
  readonly evacuatingSince?: number;
  /** The provider's answer when it last refused to delete it. */
  readonly deleteRefusal?: string;
  /** Its first and last refusal in a row for lack of a container engine; absent once it has prepared a container. */
  readonly engineOutage?: { readonly since: number; readonly at: number; readonly reason: string };
  /** Its report after the restore with this epoch: some attempts with files there that the backup does not know. */
  readonly audit?: { readonly epoch: number; readonly unknown: readonly string[] };
}

export type MachineState =
  /** The provider may or may not have been asked for it. */
  | { readonly kind: "asked"; readonly since: number }
  /** The provider has made it, and its daemon has not registered yet. */
  | { readonly kind: "made"; readonly since: number }
  | { readonly kind: "joined"; readonly since: number }
  /** It is given up, and deleted if it exists. With `refused`, the provider had none, so it counts against no maximum. */
  | { readonly kind: "unwanted"; readonly since: number; readonly reason: string; readonly refused?: true };

/** Whether it counts against its pool's maximum. One that is given up does, until the provider no longer has it. */
export function takesPlace({ state }: Machine): boolean {
  return state.kind !== "unwanted" || state.refused !== true;
}

/** At most this many machines of one kind in one pool. */
export const MACHINES_MAX = 1_000;
/** A machine that has not joined this long after it was made is replaced. */
export const JOIN_MS_MAX = 900_000;
export const PROBATION_MS = 600_000;
/** After this time a machine is deleted with the logs and results that are still there. */
export const EVACUATION_MS_MAX = 1_800_000;

/** @param number from `Mesh.newestMachine`, so that no two machines of a mesh share a name */
export function machineName(meshId: string, pool: PoolId, number: number): NodeId {
  const words = pool.toLowerCase().match(/[a-z0-9]+/g) ?? ["pool"];
  return nodeId(`${words.join("-").slice(0, POOL_IN_NAME_MAX)}-${markOf(meshId)}-${number}`);
}

/** The number in a name that `machineName` has given in this mesh; null for any other name. */
export function machineNumber(meshId: string, name: string): number | null {
  const [mark, number = ""] = name.split("-").slice(-2);
  return mark === markOf(meshId) && /^[1-9]\d{0,14}$/.test(number) ? Number(number) : null;
}

/** Names of nodes have at most 63 characters. */
const POOL_IN_NAME_MAX = 40;

/** Tells machines of several meshes in one account apart, for users. The provider's tags have the whole id. */
function markOf(meshId: string): string {
  return meshId.replaceAll("-", "").slice(-4);
}
