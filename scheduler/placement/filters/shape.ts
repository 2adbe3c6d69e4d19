import type { JobId } from "../../../model/ids.ts";
import { describeGpuPart, gpuPartOf, type GpuPart } from "../../../model/job/gpu-part.ts";
import { describeMemory, isOffered, type Gpu } from "../../../model/node/inventory.ts";
import { memoryForJobs } from "../../../model/node/node.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { isEnoughFor, memoryRequestedBy, offeredGpus, type Allocation } from "../../../state/capacity.ts";
import type { ResourceRequest } from "../../../state/indexes/job-index.ts";
import { runsUntil } from "../../../model/job/time-limits.ts";
import type { StateView } from "../../../state/state-view.ts";
import { freeFor, gpusFor, type FreeCapacity } from "../../../state/planning/free-capacity.ts";
import type { Filter } from "../filter.ts";
import { nameComponent } from "../../../model/job/components.ts";

/** An explanation names at most this many holders, and counts the rest. */
const HOLDERS_LISTED_MAX = 3;

/** The node has enough free for one part of the job: a share of the node, or all of it. */
export const shape: Filter = {
  name: "shape",
  check: (node, { spec: { shape: wanted } }) => {
    const isOpen = wanted.kind === "wholeNode" ? node.canBeTakenWhole : node.use !== "whole";
    return (
      isOpen && isEnoughFor(wanted, freeFor(node, gpuPartOf(wanted)), node.freeSlots, node.freeMemoryMiB)
    );
  },
  explain: (node, { spec }, view) => lacks(node, spec, view).join("; "),
  cause: (node, { spec }) => findShortage(node, spec).cause,
};

/** The first resource that the node lacks for the job, and which allocations hold some of it. */
function findShortage(
  { traits }: FreeCapacity,
  { shape: wanted }: ResourceRequest,
): { readonly cause: string; readonly holds: (holder: Allocation) => boolean } {
  const isWhole = wanted.kind === "wholeNode";
  const isIdle = traits.use === "idle";
  const free = isIdle ? "usable" : "free";
  if (freeFor(traits, gpuPartOf(wanted)) < (isWhole ? wanted.gpusAtLeast : wanted.gpus))
    return {
      cause: traits.kind?.gpus.names.length === 0 ? "has no GPU" : `too few ${free} GPUs`,
      holds: (holder) => holder.gpus.length > 0,
    };
  if (isWhole && !traits.canBeTakenWhole)
    return { cause: isIdle ? "some GPUs are not usable" : "not empty", holds: () => true };
  if (!isWhole && traits.freeSlots < wanted.slots)
    return { cause: `too few ${free} CPU slots`, holds: ({ wholeNode, slots }) => wholeNode || slots > 0 };
  return {
    cause: traits.use === "whole" ? "not empty" : `too little ${free} memory`,
    holds: ({ wholeNode, memoryMiB }) => wholeNode || memoryMiB > 0,
  };
}

/**
 * Names the first few jobs that hold what these nodes lack, each once; empty if a node has no such job. `isAll` is false
 * if there are further nodes.
 */
export function describeUse(
  nodes: readonly FreeCapacity[],
  request: ResourceRequest,
  isAll: boolean,
  view: StateView,
): string {
  const held = nodes.map((node) => node.holders.filter(findShortage(node, request).holds));
  if (held.some((some) => some.length === 0)) return "";
  const jobs = [...new Set(held.flat().map(({ job }) => job))];
  const named = jobs.slice(0, HOLDERS_LISTED_MAX).map((id) => describeHolder(id, view, false));
  return `in use by ${named.join(", ")}${isAll && jobs.length === named.length ? "" : " and others"}`;
}

function lacks(node: FreeCapacity, { shape: wanted }: ResourceRequest, view: StateView): string[] {
  const whole = node.holders.filter((holder) => holder.wholeNode);
  if (whole.length > 0) return [`the whole node is held by ${holders(whole, view)}`];

  const isWhole = wanted.kind === "wholeNode";
  const inUse = (): string[] =>
    node.holders.length === 0 ? [] : [`part of the node is held by ${holders(node.holders, view)}`];
  if (isWhole && !node.isIntact) return [...whyIncomplete(node), ...inUse()];
  const part = gpuPartOf(wanted);
  const reasons =
    part === null
      ? gpuLack(node, isWhole ? wanted.gpusAtLeast : wanted.gpus, view)
      : partLack(node, part, view);
  if (!isWhole && node.traits.freeSlots < wanted.slots) reasons.push(slotLack(node, view));
  if (node.traits.freeMemoryMiB < memoryRequestedBy(wanted)) reasons.push(memoryLack(node, view));
  return reasons.length === 0 && isWhole ? inUse() : reasons;
}

function whyIncomplete({ record: { id, facts, missingGpus = [] } }: FreeCapacity): string[] {
  const gone = missingGpus.length;
  const accept = `if that is intended: gpumesh node clear ${id} --reason TEXT`;
  return [
    ...notOffered(facts?.inventory.gpus ?? []),
    ...(gone === 0 ? [] : [`${gone} ${gpus(gone)} ${are(gone)} missing (${accept})`]),
    "a whole-node job needs all of the node's GPUs (to use part of the node, pass --gpus or --slots)",
  ];
}

/** The first of these that is true: the node has, offers, or has free fewer GPUs than wanted. */
function gpuLack(node: FreeCapacity, wanted: number, view: StateView): string[] {
  if (node.freeGpus.length >= wanted) return [];
  const all = node.record.facts?.inventory.gpus ?? [];
  if (all.length > 0 && all.length < wanted) return [`has ${all.length} ${gpus(all.length)}`];
  const offered = offeredGpus(node.record).length;
  if (offered < wanted) return notOffered(all);
  const held = offered - node.freeGpus.length;
  const by = holders(
    node.holders.filter((holder) => holder.gpus.length > 0),
    view,
  );
  return [`${held} of ${offered} ${gpus(offered)} ${are(held)} held by ${by}`];
}

/** No offered GPU has a free part of this size, or no MIG device of the profile is free. */
function partLack(node: FreeCapacity, part: GpuPart, view: StateView): string[] {
  if (gpusFor(node, part).length > 0) return [];
  const size = describeGpuPart(part);
  const isHeld = node.holders.filter(({ part: held, gpus: uuids }) =>
    part.kind === "mig"
      ? held?.kind === "mig" && held.profile === part.profile
      : uuids.length > 0 && held?.kind !== "mig",
  );
  if (isHeld.length === 0) return notOffered(node.record.facts?.inventory.gpus ?? []);
  const what = part.kind === "mig" ? `no MIG device ${size} is free` : `no GPU has a free share of ${size}`;
  const hasExclusive = node.freeParts.some(({ isExclusive }) => isExclusive);
  const mode = hasExclusive ? ["a GPU in the compute mode Exclusive_Process takes one job"] : [];
  return [`${what}: in use by ${holders(isHeld, view)}`, ...mode];
}

/** `1 of 8 GPUs is not healthy`, then the GPUs that others use, those in quarantine, and those that MIG splits. */
function notOffered(all: readonly Gpu[]): string[] {
  const counted = (count: number, what: string): string[] =>
    count === 0 ? [] : [`${count} of ${all.length} ${gpus(all.length)} ${are(count)} ${what}`];
  const withheld = (kind: "foreign" | "quarantined"): number =>
    all.filter((gpu) => gpu.healthy && gpu.withheld?.kind === kind).length;
  if (all.length === 0) return ["has no GPU"];
  return [
    ...counted(all.filter((gpu) => !gpu.healthy).length, "not healthy"),
    ...counted(withheld("foreign"), "used by others"),
    ...counted(withheld("quarantined"), "quarantined"),
    ...counted(all.filter((gpu) => isOffered(gpu) && gpu.mig !== undefined).length, "split by MIG"),
  ];
}

function slotLack(node: FreeCapacity, view: StateView): string {
  const all = node.record.facts?.inventory.slots ?? 0;
  const held = all - node.traits.freeSlots;
  if (held === 0) return `has ${all} CPU slots`;
  const by = holders(
    node.holders.filter((holder) => holder.slots > 0),
    view,
  );
  return `${held} of ${all} CPU slots ${are(held)} held by ${by}`;
}

function memoryLack(node: FreeCapacity, view: StateView): string {
  const all = memoryForJobs(node.record);
  const held = all - node.traits.freeMemoryMiB;
  if (held === 0) return `has ${describeMemory(all)} of memory for jobs`;
  const by = holders(
    node.holders.filter((holder) => holder.memoryMiB > 0),
    view,
  );
  return `${describeMemory(held)} of its ${describeMemory(all)} of memory is held by ${by}`;
}

function holders(allocations: readonly Allocation[], view: StateView): string {
  const names = allocations.slice(0, HOLDERS_LISTED_MAX).map(({ job }) => describeHolder(job, view, true));
  const more = allocations.length - names.length;
  return more > 0 ? `${names.join(", ")} and ${more} more` : names.join(", ");
}

function describeHolder(id: JobId, view: StateView, hasTime: boolean): string {
  const job = view.liveJob(id);
  if (job === undefined) throw new Error(`job ${id} holds something and does not exist`);
  const until = hasTime ? runsUntil(job) : null;
  const notes = [job.submittedBy, String(job.spec.priority)];
  if (until !== null) notes.push(`until ${formatInstant(until)} at the latest`);
  if (job.state.kind === "queued") notes.push("queued with a reservation");
  return `job ${nameComponent(job)} (${notes.join(", ")})`;
}

function gpus(count: number): string {
  return count === 1 ? "GPU" : "GPUs";
}

function are(count: number): string {
  return count === 1 ? "is" : "are";
}
