import { memoryForJobs, memoryHeldBy, type Drain, type NodeRecord } from "../../../model/node/node.ts";
import { describeGpuPart } from "../../../model/job/gpu-part.ts";
import type { JobId, NodeId } from "../../../model/ids.ts";
import type { Gpu } from "../../../model/node/inventory.ts";
import type { Reservation } from "../../../model/node/reservation.ts";
import type { Store } from "../../state-store/store.ts";
import type { Clearing } from "../../../proto/gen/gpumesh/v1/Clearing.ts";
import type { Gpu as PresentedGpu } from "../../../proto/gen/gpumesh/v1/Gpu.ts";
import type { HeldShare } from "../../../proto/gen/gpumesh/v1/HeldShare.ts";
import type { Mesh } from "../../../proto/gen/gpumesh/v1/Mesh.ts";
import type { Node } from "../../../proto/gen/gpumesh/v1/Node.ts";
import type { Member } from "../../mesh/members/directory.ts";
import { conditionOf, type NodeCondition } from "../../../model/node/node-condition.ts";
import { formatOf } from "../../../state/format.ts";
import { Visibility } from "../../../state/visibility.ts";
import { defined } from "../../../model/defined.ts";
import { pauseStatus } from "../../../state/pause-status.ts";
import { findDisplayReason, findDisplayState } from "./display-state.ts";
import { formatHttpsUrl } from "./https-url.ts";
import { presentSlots, presentSlotsUsed } from "./present-slots.ts";
import type { ApiContext } from "../api-context.ts";
import { isSidecar, nameComponent } from "../../../model/job/components.ts";
import { findTimeLimit, listWholeJobs } from "../../../scheduler/explain/components.ts";
import { publicName } from "../../../model/job/default-name.ts";

type StateView = ReturnType<Store["view"]>;
type Allocation = ReturnType<StateView["allocationsOf"]>[number];

/** What consensus knows about the members beyond the replicated state. */
export interface Consensus {
  readonly leader: string;
  readonly term: number;
  /** By name. */
  readonly members: ReadonlyMap<string, Member>;
  /** Milliseconds since the node's newest renewal; null if unknown. */
  readonly silentMs: (node: NodeId) => number | null;
  readonly gpuMeterOf?: ApiContext["gpuMeterOf"];
  /** The queued jobs whose reservations hold the node. */
  readonly waitingFor?: (node: NodeId) => JobId[];
}

/** The node as users see it. */
export function presentNode(
  view: StateView,
  record: NodeRecord,
  consensus: Consensus,
  visibility = new Visibility(view, null),
): Node {
  const { facts } = record;
  const allocations = view.allocationsOf(record.id);
  const holdsJobs = allocations.length > 0;
  const { state, reason, since } = conditionOf(record, holdsJobs);
  const reservation = record.reservation && visibility.maskReservation(record.reservation);
  const isHeard = record.state.kind === "ready" && record.state.silence === null;
  const silentMs = record.state.kind === "ready" ? consensus.silentMs(record.id) : null;
  return {
    name: record.id,
    number: record.number,
    state,
    reason,
    ...defined({
      displayState: findDisplayState({ state }, record, holdsJobs),
      displayReason: findDisplayReason({ state, reason }, { drain: record.drain, reservation }, holdsJobs),
    }),
    sinceMs: since,
    address: facts?.address ?? "",
    ...defined({ httpsUrl: formatHttpsUrl(record) }),
    pool: facts?.pool ?? "",
    spot: facts?.spot ?? false,
    labels: [...(facts?.labels ?? [])],
    volumes: [...(facts?.volumes ?? [])],
    version: facts?.version ?? "",
    raftRole: consensus.members.get(record.id)?.raftRole ?? "client",
    leader: consensus.leader === record.id,
    architecture: facts?.architecture ?? "",
    cpus: facts?.inventory.cpus ?? 0,
    memoryMib: facts?.inventory.memoryMiB ?? 0,
    slots: facts?.inventory.slots ?? 0,
    ...presentSlotsUsed(allocations.reduce((sum, allocation) => sum + allocation.slots, 0)),
    ...(facts?.canMount !== undefined && { canMount: facts.canMount }),
    lockableMemoryKib: facts?.inventory.lockableMemoryKiB ?? -1,
    memoryForJobsMib: memoryForJobs(record),
    memoryUsedMib: allocations.reduce((sum, allocation) => sum + memoryHeldBy(record, allocation), 0),
    driver: facts?.inventory.driver ?? "",
    gpus: (facts?.inventory.gpus ?? []).flatMap((gpu) => {
      const nearest = nearestIn(facts?.inventory.links?.[gpu.index] ?? []);
      const sickSinceMs = record.sickGpus?.find(({ uuid }) => uuid === gpu.uuid)?.since ?? 0;
      return devicesOf(gpu).map((device) => {
        const reading = consensus.gpuMeterOf?.(record.id)?.readingOf(device.uuid);
        const report = isHeard ? reading && { reading } : { unknown: true };
        return { ...presentGpu(device, allocations), nearest, sickSinceMs, ...report };
      });
    }),
    interfaces: (facts?.inventory.interfaces ?? []).map((network) => ({
      name: network.name,
      address: network.address,
      cidr: network.cidr,
      speedMbps: network.speedMbps ?? 0,
      up: network.up,
    })),
    rdmaPorts: [...(facts?.inventory.rdma ?? [])],
    jobs: [
      ...listWholeJobs(
        view,
        allocations.map(({ job }) => job),
      ),
    ],
    drain:
      record.drain === null
        ? null
        : { ...presentDrain(record.drain), waitingJobs: consensus.waitingFor?.(record.id) ?? [] },
    reservation: reservation === undefined ? null : presentReservation(reservation),
    cleared: record.cleared === undefined ? null : presentClearing(record.cleared),
    silentMs: silentMs ?? -1,
    shares: allocations.map((allocation) => presentShare(view, record, allocation, visibility)),
  };
}

function presentClearing({ at, by, reason }: NonNullable<NodeRecord["cleared"]>): Clearing {
  return { atMs: at, by, reason };
}

/** The GPU itself, or its MIG devices if it is split into some. */
export function devicesOf(gpu: Gpu): readonly Gpu[] {
  return (
    gpu.mig?.map(({ uuid, profile, memoryMiB }) => {
      return { ...gpu, uuid, memoryMiB, name: `MIG ${profile} of ${gpu.name}` };
    }) ?? [gpu]
  );
}

function presentGpu(
  gpu: Gpu,
  allocations: readonly Allocation[],
): Omit<PresentedGpu, "nearest" | "sickSinceMs"> {
  return {
    index: gpu.index,
    uuid: gpu.uuid,
    name: gpu.name,
    memoryMib: gpu.memoryMiB ?? 0,
    pciBusId: gpu.pciBusId,
    healthy: gpu.healthy,
    reasons: [...gpu.reasons, ...(gpu.withheld === null ? [] : [gpu.withheld.reason])],
    jobIds: allocations.filter(({ gpus }) => gpus.includes(gpu.uuid)).map(({ job }) => job),
    withheld: gpu.withheld?.kind ?? "",
  };
}

/** @param links the strengths of one GPU's links to each GPU of the node */
function nearestIn(links: readonly number[]): number[] {
  const best = Math.max(...links);
  return [...links.keys()].filter((index) => links[index] === best);
}

function presentDrain({ since, by, reason, deadline }: Drain): NonNullable<Node["drain"]> {
  return { sinceMs: since, by, reason, deadlineMs: deadline ?? 0 };
}

function presentReservation(reservation: Reservation): NonNullable<Node["reservation"]> {
  const { forWhom, from, until, by, reason } = reservation;
  return { forWhom: [...forWhom], fromMs: from, untilMs: until, by, reason };
}

function presentShare(
  view: StateView,
  node: NodeRecord,
  allocation: Allocation,
  visibility: Visibility,
): HeldShare {
  const { job, attempt, gpus, part, slots } = allocation;
  const record = view.liveJob(job);
  const state = record?.state;
  const isPaused = record !== undefined && pauseStatus(view, record) !== null;
  return {
    jobId: job,
    ...(record?.spec.component && { label: nameComponent(record) }),
    ...(visibility.showsWorkspace(record?.spec.workspace)
      ? { name: record ? publicName(record.spec) : "", user: record?.submittedBy ?? "" }
      : { name: "(another workspace)" }),
    state: state?.kind ?? "",
    ...(isPaused ? { displayState: "paused" } : node.state.kind === "lost" && { displayState: "unknown" }),
    attempt,
    startedAtMs: (state !== undefined && "startedAt" in state ? state.startedAt : null) ?? 0,
    gpus: gpus.length,
    gpuPart: part === null ? "" : describeGpuPart(part),
    ...presentSlots(slots),
    memoryMib: memoryHeldBy(node, allocation),
    untilMs: (record === undefined ? null : findTimeLimit(view, record)) ?? 0,
  };
}

/** A summary of the mesh. */
export function presentMesh(
  view: StateView,
  consensus: Consensus,
  version: string,
  visibility = new Visibility(view, null),
): Mesh {
  const nodes = [...view.nodes.values()].map((record) => glanceAt(view, record));
  const ready = nodes.filter(({ state }) => state !== "joining" && state !== "lost");
  return {
    id: view.mesh?.id ?? "",
    leader: visibility.maskNode(consensus.leader),
    term: consensus.term,
    applied: view.version,
    voters: [...consensus.members.values()]
      .filter(({ raftRole }) => raftRole === "voter")
      .map(({ name }) => visibility.maskNode(name)),
    witnesses: (view.mesh?.witnesses.current.members ?? []).map((name) => visibility.maskNode(name)),
    nodesByState: countBy(nodes.map(({ state }) => state)),
    nodesByDisplayState: countBy(nodes.map(({ displayState }) => displayState)),
    jobsByState: jobsByState(view),
    gpus: ready.reduce((sum, node) => sum + node.gpus, 0),
    gpusUsed: ready.reduce((sum, node) => sum + node.gpusUsed, 0),
    slots: ready.reduce((sum, node) => sum + node.slots, 0),
    ...presentSlotsUsed(ready.reduce((sum, node) => sum + node.slotsUsed, 0)),
    version,
    format: formatOf(view),
  };
}

/** What one node adds to the summary of the mesh. It is small, because there may be thousands of nodes. */
interface Glance extends Pick<NodeCondition, "state"> {
  readonly displayState: string;
  readonly gpus: number;
  readonly gpusUsed: number;
  readonly slots: number;
  readonly slotsUsed: number;
}

function glanceAt(view: StateView, record: NodeRecord): Glance {
  const allocations = view.allocationsOf(record.id);
  const held = new Set(allocations.flatMap(({ gpus }) => gpus));
  const healthy = (record.facts?.inventory.gpus ?? []).filter((gpu) => gpu.healthy).flatMap(devicesOf);
  const { state } = conditionOf(record, allocations.length > 0);
  return {
    state,
    displayState: findDisplayState({ state }, record, allocations.length > 0) ?? state,
    gpus: healthy.length,
    gpusUsed: healthy.filter(({ uuid }) => held.has(uuid)).length,
    slots: record.facts?.inventory.slots ?? 0,
    slotsUsed: allocations.reduce((sum, { slots }) => sum + slots, 0),
  };
}

function jobsByState(view: StateView): Record<string, number> {
  const single = view.jobs.values().filter((job) => job.spec.member === undefined && !isSidecar(job));
  const counts = countBy(single.map(({ state }) => state.kind));
  for (const array of view.arrays())
    for (const [kind, count] of view.memberCounts(array)) counts[kind] = (counts[kind] ?? 0) + count;
  return counts;
}

function countBy(words: Iterable<string>): Record<string, number> {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return Object.fromEntries([...counts].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
