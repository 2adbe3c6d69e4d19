import { gpuPartOf, WHOLE_GPU, type GpuPart } from "../model/job/gpu-part.ts";
import type { JobId, NodeId } from "../model/ids.ts";
import { isOffered, type Gpu } from "../model/node/inventory.ts";
import { priorityPoints, type JobSpec, type ReservedPart, type NodeShape } from "../model/job/job.ts";
import { memoryForJobs, type NodeRecord } from "../model/node/node.ts";

/** What one active attempt holds on one node, from its placement until the whole attempt is proven gone. */
export interface Allocation {
  readonly job: JobId;
  readonly attempt: number;
  /** The priority of the job, in points. */
  readonly points: number;
  /** UUIDs. */
  readonly gpus: readonly string[];
  /** Which part of its one GPU the attempt has; null if it has whole GPUs. */
  readonly part: GpuPart | null;
  readonly slots: number;
  /** What the job asks for. A job that has the whole node may use all of its memory. */
  readonly memoryMiB: number;
  /** No other job may be placed on the node. */
  readonly wholeNode: boolean;
  /** The port where the attempt's ranks meet, on its head; null on its other nodes. */
  readonly rendezvousPort: number | null;
  /** It holds nothing any more, but the node still works for the attempt. */
  readonly isReleased?: true;
  /** For a sidecar, the number of the whole job. */
  readonly main?: JobId;
}

/** An attempt, and what it takes of each of its nodes. The first part is the head. */
export interface PlacedGang {
  readonly job: JobId;
  readonly spec: Pick<JobSpec, "shape" | "priority" | "component">;
  readonly attempt: number;
  readonly parts: readonly {
    readonly node: NodeId;
    readonly gpus: readonly string[];
    readonly slots: number;
    readonly releasedAt?: number;
  }[];
  readonly rendezvousPort: number;
}

const RELEASED = {
  gpus: [],
  part: null,
  slots: 0,
  memoryMiB: 0,
  wholeNode: false,
  rendezvousPort: null,
  isReleased: true,
} as const;

/** What the gang holds on each of its nodes. */
export function allocationsBy(gang: PlacedGang): readonly (readonly [NodeId, Allocation])[] {
  const { job, spec, attempt } = gang;
  const points = priorityPoints(spec.priority);
  const memoryMiB = memoryRequestedBy(spec.shape);
  const part = gpuPartOf(spec.shape);
  const main = spec.component?.main;
  return gang.parts.map(({ node, gpus, slots, releasedAt }, index) => {
    if (releasedAt !== undefined) return [node, { job, attempt, points, ...RELEASED }];
    const wholeNode = spec.shape.kind === "wholeNode";
    const rendezvousPort = index === 0 ? gang.rendezvousPort : null;
    const allocation = { job, attempt, points, gpus, part, slots, memoryMiB, wholeNode, rendezvousPort };
    return [node, main === undefined ? allocation : { ...allocation, main }];
  });
}

/** The job that must end for the allocation to become free. */
export function wholeJobOf({ job, main }: Allocation): JobId {
  return main ?? job;
}

/** The allocations of a node with one more, sorted by job. */
export function withAllocation(all: readonly Allocation[], more: Allocation): readonly Allocation[] {
  const at = all.findLastIndex(({ job }) => job < more.job) + 1;
  return all.toSpliced(at, 0, more);
}

/** What a node can still give. */
export interface FreeCapacity {
  /** GPUs that are offered whole and not held, sorted by index. */
  readonly gpus: readonly Gpu[];
  /** What is left of GPUs that are given in parts. */
  readonly parts: readonly FreePart[];
  /** 0 if nothing is free, even if the operator set fewer slots than jobs already hold. */
  readonly slots: number;
  readonly memoryMiB: number;
}

/** A free MIG device, or the free part of a GPU that others share. */
export interface FreePart {
  readonly uuid: string;
  readonly part: GpuPart;
  /** No further process can use it: see `Gpu.isExclusive`. */
  readonly isExclusive?: boolean;
}

/**
 * What is free on a node. Planning and the check at commit both use this rule. A node that one attempt holds whole
 * has nothing to give, even if it has grown since.
 */
export function freeCapacity(node: NodeRecord, allocations: readonly Allocation[]): FreeCapacity {
  if (node.facts === null || allocations.some((allocation) => allocation.wholeNode))
    return { gpus: [], parts: [], slots: 0, memoryMiB: 0 };
  const held = new Set<string>();
  for (const { gpus } of allocations) for (const uuid of gpus) held.add(uuid);
  const slotsHeld = allocations.reduce((sum, allocation) => sum + allocation.slots, 0);
  const memoryHeld = allocations.reduce((sum, { memoryMiB }) => sum + memoryMiB, 0);
  return {
    gpus: offeredGpus(node).filter((gpu) => !held.has(gpu.uuid)),
    parts: freeParts(node.facts.inventory.gpus, allocations, held),
    slots: Math.max(0, node.facts.inventory.slots - slotsHeld),
    memoryMiB: Math.max(0, memoryForJobs(node) - memoryHeld),
  };
}

function freeParts(
  gpus: readonly Gpu[],
  allocations: readonly Allocation[],
  held: ReadonlySet<string>,
): readonly FreePart[] {
  const free = new Map<string, number>();
  for (const { part, gpus: uuids } of allocations) {
    if (part?.kind !== "fraction") continue;
    for (const uuid of uuids) free.set(uuid, (free.get(uuid) ?? WHOLE_GPU) - part.thousandths);
  }
  const divided = gpus.filter((gpu) => isOffered(gpu) && (gpu.mig !== undefined || free.has(gpu.uuid)));
  return divided.flatMap(({ uuid, mig, isExclusive }): readonly FreePart[] => {
    const thousandths = free.get(uuid) ?? 0;
    const rest = {
      uuid,
      part: { kind: "fraction", thousandths },
      ...(isExclusive && { isExclusive }),
    } as const;
    if (mig === undefined) return thousandths > 0 ? [rest] : [];
    // An attempt that holds the whole GPU had it before the GPU was split.
    return mig
      .filter((device) => !held.has(device.uuid) && !held.has(uuid))
      .map((device) => ({ uuid: device.uuid, part: { kind: "mig", profile: device.profile } }));
  });
}

/** The GPUs that the node offers to jobs as a whole, sorted by index. */
export function offeredGpus(node: NodeRecord): readonly Gpu[] {
  const gpus = node.facts?.inventory.gpus ?? [];
  return gpus.filter((gpu) => isOffered(gpu) && gpu.mig === undefined).toSorted((a, b) => a.index - b.index);
}

/** What a job of this shape takes of the node: its share, or all GPUs and slots that are offered. */
export function demandOn(shape: NodeShape, node: NodeRecord): Omit<ReservedPart, "node"> {
  if (shape.kind === "wholeNode")
    return { gpus: offeredGpus(node).length, slots: node.facts?.inventory.slots ?? 0 };
  const { gpus, slots, memoryMiB } = shape;
  return memoryMiB === undefined ? { gpus, slots } : { gpus, slots, memoryMiB };
}

/** Whether this much of one node is enough for the job. */
export function isEnoughFor(shape: NodeShape, gpus: number, slots: number, memoryMiB: number): boolean {
  const isEnough =
    shape.kind === "wholeNode" ? gpus >= shape.gpusAtLeast : gpus >= shape.gpus && slots >= shape.slots;
  return isEnough && memoryMiB >= memoryRequestedBy(shape);
}

/** Whether no GPU of the node is unhealthy, withheld or missing. Jobs that take whole nodes wait for that. */
export function offersAllGpus({ facts, missingGpus }: NodeRecord): boolean {
  return missingGpus === undefined && (facts?.inventory.gpus.every(isOffered) ?? true);
}

/** Whether the node, once it is empty, is enough for a job that takes whole nodes. */
export function isLargeEnough(node: NodeRecord, shape: NodeShape): boolean {
  const { gpus, slots, memoryMiB } = freeCapacity(node, []);
  return offersAllGpus(node) && isEnoughFor(shape, gpus.length, slots, memoryMiB);
}

/** Memory (MiB) that the job needs on each of its nodes. */
export function memoryRequestedBy({ memoryMiB = 0 }: NodeShape): number {
  return memoryMiB;
}
