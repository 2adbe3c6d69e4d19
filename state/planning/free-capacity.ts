import { covers, describeGpuPart, type GpuPart } from "../../model/job/gpu-part.ts";
import type { NodeId, PoolId } from "../../model/ids.ts";
import { isOffered, type Gpu } from "../../model/node/inventory.ts";
import { isReady, keepsFailing, type NodeRecord } from "../../model/node/node.ts";
import { freeCapacity, offersAllGpus, withAllocation, type Allocation, type FreePart } from "../capacity.ts";
import { kindOf, type NodeKind } from "../nodes/node-kind.ts";
import { listPlannedStops, type PlannedStop } from "../nodes/planned-stops.ts";

/** At most this many attempts may have their head on one node at a time. */
export const RENDEZVOUS_PORTS_MAX = 600;

/** What a node can give: its record, without what attempts hold. An immutable value. */
export interface FreeCapacity {
  readonly record: NodeRecord;
  /** Sorted by job. */
  readonly holders: readonly Allocation[];
  /** Offered and not held, sorted by index. */
  readonly freeGpus: readonly Gpu[];
  readonly freeParts: readonly FreePart[];
  /** True if all its GPUs are offered. Otherwise some held GPUs may not become free again. */
  readonly isIntact: boolean;
  readonly traits: Traits;
  /** Equal for equal traits only. */
  readonly group: string;
}

/** Everything that the choice of nodes may depend on. Nodes with equal traits are equal to every job. */
export interface Traits {
  /** Null for a group, whose nodes the job does not name: see `NodeIndex.groups`. */
  readonly name: NodeId | null;
  /** Null for a node that has never registered. */
  readonly pool: PoolId | null;
  /** What jobs may ask of it besides its pool; null if `pool` is. */
  readonly kind: NodeKind | null;
  /** Its daemon is in touch, the machine is healthy, and its set-up task has run. */
  readonly isReady: boolean;
  readonly isDrained: boolean;
  readonly keepsFailing: boolean;
  /** The users whose jobs alone it takes now, as in `Reservation`; null if it takes everybody's. */
  readonly reservedFor: readonly string[] | null;
  readonly stops: readonly PlannedStop[];
  readonly freeGpus: number;
  /** All usable fractions in `freeParts`, the largest first, and each MIG profile once. */
  readonly parts: readonly GpuPart[];
  readonly freeSlots: number;
  readonly freeMemoryMiB: number;
  /** `idle`: no job holds anything of it. `shared`: several jobs may use it. `whole`: one attempt has all of it. */
  readonly use: "idle" | "shared" | "whole";
  /** It is idle and offers all of its GPUs. */
  readonly canBeTakenWhole: boolean;
  /** Whether one more attempt may have its head here. */
  readonly canBeHead: boolean;
}

export function freeCapacityOf(record: NodeRecord, allocations: readonly Allocation[]): FreeCapacity {
  const holders = allocations.filter(({ isReleased }) => isReleased !== true);
  const { gpus, parts, slots, memoryMiB } = freeCapacity(record, holders);
  const isIntact = offersAllGpus(record);
  return describe({ record, holders, freeGpus: gpus, freeParts: parts, isIntact }, slots, memoryMiB);
}

/**
 * What the node can still give after one more allocation. The same as `freeCapacityOf`, but computed from what was free
 * before.
 */
export function afterGiving(node: FreeCapacity, allocation: Allocation): FreeCapacity {
  if (allocation.isReleased) return node;
  const { record, isIntact, freeGpus, freeParts, traits } = node;
  const holders = withAllocation(node.holders, allocation);
  if (allocation.part !== null) return freeCapacityOf(record, holders);
  if (allocation.wholeNode) return describe({ record, holders, freeGpus: [], freeParts: [], isIntact }, 0, 0);
  const left = freeGpus.filter(({ uuid }) => !allocation.gpus.includes(uuid));
  // An attempt that is restored from a snapshot may hold a GPU that was split into MIG devices since.
  if (left.length + allocation.gpus.length > freeGpus.length) return freeCapacityOf(record, holders);
  const freeSlots = Math.max(0, traits.freeSlots - allocation.slots);
  const freeMemoryMiB = Math.max(0, traits.freeMemoryMiB - allocation.memoryMiB);
  return describe({ record, holders, freeGpus: left, freeParts, isIntact }, freeSlots, freeMemoryMiB);
}

/** How many GPUs a job may use on a node with these traits. For a part of a GPU, 1 if it fits. */
export function freeFor(
  { freeGpus, parts }: Pick<Traits, "freeGpus" | "parts">,
  part: GpuPart | null,
): number {
  if (part === null) return freeGpus;
  const isFree = (part.kind === "fraction" && freeGpus > 0) || parts.some((free) => covers(free, part));
  return isFree ? 1 : 0;
}

/**
 * The uuids of all GPUs or MIG devices that have this part free; whole GPUs if `part` is null. GPUs that are already
 * shared come first, the smallest rest before others, so that other GPUs stay whole.
 */
export function gpusFor({ freeGpus, freeParts }: FreeCapacity, part: GpuPart | null): readonly string[] {
  return gpusWithCapacity({ freeGpus, freeParts: usable(freeParts) }, part);
}

/** As `gpusFor`, in any compute mode. A commit checks only this. */
export function gpusWithCapacity(
  { freeGpus, freeParts }: Pick<FreeCapacity, "freeGpus" | "freeParts">,
  part: GpuPart | null,
): readonly string[] {
  const whole = part?.kind === "mig" ? [] : freeGpus.map(({ uuid }) => uuid);
  if (part === null) return whole;
  const begun = freeParts
    .filter((free) => covers(free.part, part))
    .toSorted((a, b) => freeThousandths(a) - freeThousandths(b));
  return [...begun.map(({ uuid }) => uuid), ...whole];
}

function usable(parts: readonly FreePart[]): readonly FreePart[] {
  return parts.filter(({ isExclusive }) => isExclusive !== true);
}

function freeThousandths({ part }: FreePart): number {
  return part.kind === "fraction" ? part.thousandths : 0;
}

/** How many GPUs become free when this holder leaves. */
export function gpusLeftBy({ record, isIntact }: FreeCapacity, { gpus }: Allocation): number {
  if (isIntact) return gpus.length;
  const known = record.facts?.inventory.gpus ?? [];
  return gpus.filter((uuid) => known.some((gpu) => gpu.uuid === uuid && isOffered(gpu))).length;
}

function describe(
  node: Omit<FreeCapacity, "traits" | "group">,
  freeSlots: number,
  freeMemoryMiB: number,
): FreeCapacity {
  const { record, holders, freeGpus, freeParts, isIntact } = node;
  const { facts, drain, reservation } = record;
  const heads = holders.reduce((sum, { rendezvousPort }) => sum + (rendezvousPort === null ? 0 : 1), 0);
  const kind = facts === null ? null : kindOf(facts);
  const traits: Traits = {
    name: record.id,
    pool: facts?.pool ?? null,
    kind,
    isReady: isReady(record),
    isDrained: drain !== null,
    keepsFailing: keepsFailing(record),
    reservedFor: reservation?.hasBegun === true ? reservation.forWhom : null,
    stops: listPlannedStops(record),
    freeGpus: freeGpus.length,
    parts: freeParts.length === 0 ? NO_PARTS : kindsOf(usable(freeParts)),
    freeSlots,
    freeMemoryMiB,
    use: holders.length === 0 ? "idle" : holders.some(({ wholeNode }) => wholeNode) ? "whole" : "shared",
    canBeTakenWhole: holders.length === 0 && isIntact,
    canBeHead: heads < RENDEZVOUS_PORTS_MAX,
  };
  const parts = traits.parts.length === 0 ? "" : traits.parts.map(describeGpuPart).join();
  const stops = traits.stops.length === 0 ? "" : JSON.stringify(traits.stops);
  const group = Object.values({ ...traits, name: null, kind: kind?.key, parts, stops }).join(" ");
  return { record, holders, freeGpus, freeParts, isIntact, traits, group };
}

const NO_PARTS: readonly GpuPart[] = [];

function kindsOf(free: readonly FreePart[]): readonly GpuPart[] {
  const fractions = free
    .filter(({ part }) => part.kind === "fraction")
    .toSorted((a, b) => freeThousandths(b) - freeThousandths(a));
  const profiles = new Map(free.flatMap(({ part }) => (part.kind === "mig" ? [[part.profile, part]] : [])));
  const devices = [...profiles].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return [...fractions.map(({ part }) => part), ...devices.map(([, part]) => part)];
}
