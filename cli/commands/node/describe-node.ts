import { formatIndexes, indexSet } from "../../../model/index-set.ts";
import { describeReservation } from "../../../model/node/reservation.ts";
import { describeGpuState, describeLinkState } from "../../../model/text/device-state.ts";
import type { Gpu, HeldShare, Leftovers, Node } from "../../client/client.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { facts, table } from "../../output/table.ts";
import { instant, span } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import { nextStep } from "../../../scheduler/explain/node-next-step.ts";

/**
 * Describes a node for users: first its state and the reason, then what it has and which jobs hold it, last a useful
 * next command.
 */
export function describeNode(node: Node, leftovers: Leftovers | null = null): string {
  const summary = facts([
    ["address", node.address],
    ["role", roleOf(node)],
    ["last renewal", node.silentMs < 0 ? "" : `${span(node.silentMs)} ago`],
    ["drained", describeDrain(node)],
    ["reserved", reservationOf(node)],
    ["cleared", describeClearing(node)],
    ["pool", node.spot ? `${node.pool} (spot)` : node.pool],
    ["labels", node.labels.join(", ")],
    ["CPUs", String(node.cpus)],
    ["architecture", node.architecture],
    ["slots", `${node.exactSlotsUsed ?? node.slotsUsed}/${node.slots} used`],
    ["memory", `${memoryUsed(node)} used`],
    ["lockable memory", lockableMemory(node)],
    ["GPUs", `${gpusUsed(node)} used`],
    ["ended jobs", describeLeftovers(leftovers)],
    ["volumes", describeVolumes(node)],
    ["driver", node.driver],
    ["version", node.version],
  ]);
  const parts = [`${describeStanding(node)}\n`, summary];
  if (node.shares.length > 0)
    parts.push(
      table(
        SHARE_TITLES,
        node.shares.map((share) => shareRow(share, node)),
      ),
    );
  if (node.gpus.length > 0)
    parts.push(
      table(
        GPU_TITLES,
        node.gpus.map((gpu) => gpuRow(gpu, node.shares)),
      ),
    );
  const readings = node.gpus.flatMap(readingRows);
  if (readings.length > 0) parts.push(table(READING_TITLES, readings));
  if (node.interfaces.length > 0)
    parts.push(
      table(
        INTERFACE_TITLES,
        node.interfaces.map((network) => [...interfaceRow(network), describeLinkState(node, network)]),
      ),
    );
  if (node.rdmaPorts.length > 0)
    parts.push(
      table(
        RDMA_TITLES,
        node.rdmaPorts.map((port) => [...rdmaRow(port), describeLinkState(node, port)]),
      ),
    );
  const { command, purpose } = nextStep(node);
  return [...parts, `${visible(`Next: ${command}   ${purpose}`)}\n`].join("\n");
}

/** The kinds of volumes that it can mount, and how it could mount the others. */
function describeVolumes({ volumes }: Pick<Node, "volumes">): string {
  const kinds = volumes.filter(({ missing }) => missing === "").map(({ kind }) => kind);
  const others = Map.groupBy(
    volumes.filter(({ missing }) => missing !== ""),
    ({ missing }) => missing,
  );
  const installs = [...others].map(
    ([missing, lacking]) => `for ${lacking.map(({ kind }) => kind).join(", ")}: ${missing}`,
  );
  return [kinds.join(", "), ...installs].join("; ");
}

/** What ended jobs take on the disk, and how to free it; empty if that is nothing or not known. */
function describeLeftovers(leftovers: Leftovers | null): string {
  if (leftovers === null || leftovers.bytes === 0) return "";
  const { jobs, bytes, outputBytes } = leftovers;
  const whose = jobs === 1 ? "1 job" : `${jobs} jobs`;
  return (
    `${formatBytes(bytes)} on disk from ${whose}, including ${formatBytes(outputBytes)} of logs; ` +
    "to free the space: gpumesh job remove --ended-before 30d"
  );
}

/** `node gpu-12 is drained since 2026-05-01T12:00:00Z: drained by ada`, safe for a terminal. */
function describeStanding({
  name,
  state,
  displayState,
  reason,
  displayReason = reason,
  sinceMs,
}: Node): string {
  // The mesh records since when a node takes jobs, but not when it became idle or busy.
  const since = state === "idle" || state === "busy" ? ", and ready since" : " since";
  const why = displayReason === "" ? "" : `: ${displayReason}`;
  return visible(`node ${name} is ${displayState ?? state}${since} ${instant(sinceMs)}${why}`);
}

export function gpusUsed(node: Node): string {
  return `${node.gpus.filter(({ jobIds }) => jobIds.length > 0).length}/${node.gpus.length}`;
}

/** The memory in use, and the memory that jobs may get: `1.5/62 GiB`. */
export function memoryUsed({ memoryUsedMib, memoryForJobsMib }: Node): string {
  return `${gibibytes(memoryUsedMib)}/${gibibytes(memoryForJobsMib)} GiB`;
}

function lockableMemory({ lockableMemoryKib }: Node): string {
  return lockableMemoryKib < 0 ? "all" : `${lockableMemoryKib} KiB for each process`;
}

function gibibytes(mebibytes: number): string {
  return String(Math.round((mebibytes / 1_024) * 10) / 10);
}

export function roleOf(node: Node): string {
  return node.leader ? "leader*" : node.raftRole;
}

function describeDrain({ drain }: Node): string {
  if (drain === null) return "no";
  const why = drain.reason === "" ? "" : `: ${drain.reason}`;
  return `since ${instant(drain.sinceMs)} by ${drain.by}${why}`;
}

/** `from 2026-05-01T12:00:00Z until 2026-05-01T13:00:00Z for alice: paper`; empty if the node is not reserved. */
export function reservationOf({ reservation }: Node): string {
  if (reservation === null) return "";
  const { fromMs: from, untilMs: until, ...rest } = reservation;
  return describeReservation({ ...rest, from, until, hasBegun: false });
}

const SHARE_TITLES = ["JOB", "NAME", "STATE", "ATTEMPT", "GPUS", "SLOTS", "MEMORY", "STARTED", "UNTIL"];

function shareRow(share: HeldShare, { drain }: Node): readonly string[] {
  return [
    share.label ?? String(share.jobId),
    share.name,
    share.displayState ?? share.state,
    String(share.attempt),
    describeGpus(share.gpus, share.gpuPart),
    share.slots === 0 ? "" : String(share.exactSlots ?? share.slots),
    share.memoryMib === 0 ? "" : `${gibibytes(share.memoryMib)} GiB`,
    instant(share.startedAtMs),
    holdsUntil(share.untilMs, drain?.deadlineMs ?? 0),
  ];
}

function describeClearing({ cleared }: Node): string {
  return cleared === null ? "" : `${instant(cleared.atMs)} by ${cleared.by}: ${cleared.reason}`;
}

/** `2`, `0.5`, `1g.10gb`; empty for none. */
export function describeGpus(count: number, part: string): string {
  return part !== "" || count === 0 ? part : String(count);
}

/** The job's time limit or the deadline of the drain, whichever comes first. 0 means that there is none. */
function holdsUntil(limitMs: number, deadlineMs: number): string {
  if (deadlineMs > 0 && (limitMs === 0 || deadlineMs < limitMs))
    return `${instant(deadlineMs)}, then elsewhere`;
  return limitMs === 0 ? "it ends" : `${instant(limitMs)} at the latest`;
}

const GPU_TITLES = ["GPU", "TYPE", "MEMORY", "NEAREST", "STATE", "UUID"];

function gpuRow(gpu: Gpu, shares: readonly HeldShare[]): readonly string[] {
  const jobIds = gpu.jobIds.map((id) => shares.find(({ jobId }) => jobId === id)?.label ?? id);
  const use = jobIds.length === 0 ? "free" : `${jobIds.length === 1 ? "job" : "jobs"} ${jobIds.join(", ")}`;
  const state = describeGpuState(gpu);
  const fault = state === "unhealthy" ? `unhealthy since ${instant(gpu.sickSinceMs)}` : state;
  const details = [...(state === "unknown" && jobIds.length > 0 ? [use] : []), ...gpu.reasons].join("; ");
  return [
    String(gpu.index),
    gpu.name,
    gpu.memoryMib === 0 ? "" : `${gpu.memoryMib} MiB`,
    formatIndexes(indexSet(gpu.nearest)),
    state === "healthy" ? [use, ...gpu.reasons].join("; ") : `${fault}${details && ": "}${details}`,
    gpu.uuid,
  ];
}

const READING_TITLES = [
  "GPU",
  "UTILIZATION",
  "MEMORY USED",
  "POWER",
  "TEMPERATURE",
  "ECC ERRORS",
  "IDLE FOR",
];

function readingRows({ index, reading }: Gpu): readonly (readonly string[])[] {
  if (!reading) return [];
  const cell = (value: number | undefined, unit = ""): string =>
    value === undefined ? "" : `${Math.round(value)}${unit}`;
  return [
    [
      cell(index),
      cell(reading.utilizationPercent, "%"),
      cell(reading.memoryUsedMib, " MiB"),
      cell(reading.powerWatts, " W"),
      cell(reading.temperatureCelsius, " C"),
      cell(reading.uncorrectableErrors),
      reading.idleMs ? span(reading.idleMs) : "",
    ],
  ];
}

const RDMA_TITLES = ["RDMA PORT", "KIND", "RATE", "STATE"];

function rdmaRow({ name, kind, rateGbps, up }: Node["rdmaPorts"][number]): readonly string[] {
  return [name, kind, up && rateGbps > 0 ? `${rateGbps} Gbit/s` : ""];
}

const INTERFACE_TITLES = ["INTERFACE", "ADDRESS", "SUBNET", "SPEED", "STATE"];

function interfaceRow(network: Node["interfaces"][number]): readonly string[] {
  return [
    network.name,
    network.address,
    network.cidr,
    network.speedMbps === 0 ? "" : `${network.speedMbps} Mbit/s`,
  ];
}
