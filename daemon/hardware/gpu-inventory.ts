import { totalmem } from "node:os";
import { defined } from "../../model/defined.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import { checkFabricManager, checkMps } from "./nvidia-services.ts";
import { readMigFiles } from "./mig-files.ts";
import { LOST_REASON } from "./nvidia-smi-parser/health.ts";
import type { NvidiaSmiReport, ParsedGpu } from "./nvidia-smi-parser/report.ts";
import type { GpuReading } from "./nvidia-smi-output.ts";
import { withXids, type Xid } from "./nvidia-smi-parser/xid.ts";
import { readGpus } from "./nvidia-smi.ts";
import type { CommandOptions } from "../../runtime/run-command.ts";

/** The part of a machine's inventory that describes its GPUs. */
export interface GpuInventory {
  /** `absent`: there is no nvidia-smi. `none`: it finds no GPU. `failed`: it gave no usable answer. */
  readonly state: "absent" | "none" | "failed" | "read";
  readonly driver: string | null;
  /** A GPU has `healthy: false` if no job may run on it, or if it is in MIG mode without devices. */
  readonly gpus: readonly Gpu[];
  /** The PCI bus ids of the GPUs that nvidia-smi cannot describe because they have fallen off the bus. */
  readonly lost?: readonly string[];
  /** See `readMigFiles`. */
  readonly migFiles?: ReadonlyMap<string, readonly string[]>;
  /** The NVLink domain that the GPUs share with other machines. */
  readonly nvlinkDomain?: string;
  /** What could not be read and what to do about it, written for an operator. */
  readonly problems: readonly string[];
}

export interface ReadGpuInventoryOptions extends CommandOptions {
  /** The GPU errors in the kernel log; by default none. */
  readonly xids?: (() => readonly Xid[]) | undefined;
}

/** Never rejects. */
export async function readGpuInventory(options: ReadGpuInventoryOptions): Promise<GpuInventory> {
  const reading = await readGpus(options);
  if (reading.kind !== "gpus") return withLost(gpuInventoryOf(reading), reading.lost);
  const report = await checkFabricManager(withXids(reading.report, options.xids?.() ?? []));
  const told = withLost(offeredOf(await checkMps(report)), reading.lost);
  const migFiles = readMigFiles(report.gpus);
  return migFiles.size === 0 ? told : { ...told, migFiles };
}

/** Lost GPUs count in the indexes of the others, so that a daemon which starts after the loss numbers them as before. */
function withLost(told: GpuInventory, lost: readonly string[]): GpuInventory {
  if (lost.length === 0) return told;
  const gpus = told.gpus.map((gpu) => {
    const lostBefore = lost.filter((pciBusId) => pciBusId < gpu.pciBusId);
    return { ...gpu, index: gpu.index + lostBefore.length };
  });
  const losses = lost.map((pciBusId) => `${pciBusId}: ${LOST_REASON}`);
  return { ...told, gpus, lost, problems: [...told.problems, ...losses] };
}

export function gpuInventoryOf(reading: GpuReading): GpuInventory {
  switch (reading.kind) {
    case "none":
      return { state: reading.isInstalled ? "none" : "absent", driver: null, gpus: [], problems: [] };
    case "failed": {
      const problems = [`GPUs are unavailable to jobs: ${reading.reason}; ${reading.nextStep}`];
      return { state: "failed", driver: null, gpus: [], problems };
    }
    case "gpus":
      return offeredOf(reading.report);
  }
}

/**
 * Adds the known GPUs that nvidia-smi no longer lists, as unhealthy, so that a lost GPU stays visible. Each GPU also
 * keeps its index, because nvidia-smi numbers only the GPUs that are left.
 */
export function withMissing(known: readonly Gpu[], { gpus, ...told }: GpuInventory): GpuInventory {
  const missing = known
    .filter(({ uuid }) => !gpus.some((gpu) => gpu.uuid === uuid))
    .map((gpu) => ({ ...gpu, healthy: false, ...whyMissing(gpu, told) }));
  const indexed = gpus.map((gpu) => ({
    ...gpu,
    index: known.find(({ uuid }) => uuid === gpu.uuid)?.index ?? gpu.index,
  }));
  return { ...told, gpus: [...indexed, ...missing].toSorted((a, b) => a.index - b.index) };
}

/** A reading that has failed, or has found no nvidia-smi, proves the loss only of the GPUs that it names. */
function whyMissing(
  { pciBusId }: Gpu,
  { state, lost = [], problems }: Omit<GpuInventory, "gpus">,
): Pick<Gpu, "reasons" | "isLost"> {
  if (lost.includes(pciBusId)) return { reasons: [LOST_REASON], isLost: true };
  if (state === "failed") return { reasons: problems.slice(0, 1) };
  if (state === "absent")
    return {
      reasons: [
        "nvidia-smi is missing and no longer lists it: finish the driver's upgrade, or install it again",
      ],
    };
  const reason = "nvidia-smi no longer lists it: look for Xid 79 in the kernel log, and reboot the node";
  return { reasons: [reason], isLost: true };
}

/** Jobs get GPUs by uuid, so a GPU without a uuid, or with the uuid of another one, is left out. */
function offeredOf({ driver, gpus, problems }: NvidiaSmiReport): GpuInventory {
  const offered = new Map<string, Gpu>();
  const leftOut: string[] = [];
  for (const gpu of gpus) {
    if (gpu.uuid === null)
      leftOut.push(`GPU ${gpu.index} is unavailable to jobs: ${gpu.health.reasons.join("; ")}`);
    else if (!offered.has(gpu.uuid)) offered.set(gpu.uuid, gpuOf(gpu, gpu.uuid));
  }
  return {
    ...defined({ nvlinkDomain: gpus[0]?.fabric.domain }),
    state: "read",
    driver,
    gpus: [...offered.values()],
    problems: [...problems, ...leftOut],
  };
}

/** A GB10 uses the machine's memory and reports none: "Known issues" in NVIDIA's DGX Spark user guide. */
function unifiedMemoryMiB(name: string | null): number | null {
  return /\bGB10\b/.test(name ?? "") ? Math.floor(totalmem() / 2 ** 20) : null;
}

function gpuOf(parsed: ParsedGpu, uuid: string): Gpu {
  const { index, name, memoryMiB, pciBusId, minorNumber, mig, health, isLost, isExclusive } = parsed;
  const devices = mig.devices.flatMap(({ uuid: device, profile, memoryMiB: size }) =>
    device === null || profile === null ? [] : [{ uuid: device, profile, memoryMiB: size }],
  );
  // CUDA would silently give a job only the first instance of a split GPU, so such a GPU is never offered whole.
  const isSplit = mig.mode === "enabled";
  const split =
    isSplit && devices.length === 0
      ? [
          `MIG mode is on, but there are no MIG devices: create them with nvidia-smi mig, or run gpumesh node reset-gpu NODE ${index} --mig off to use the whole GPU`,
        ]
      : [];
  return {
    uuid,
    index,
    name: name ?? "unknown GPU",
    memoryMiB: memoryMiB ?? unifiedMemoryMiB(name),
    pciBusId: pciBusId ?? "unknown",
    minorNumber,
    healthy: health.verdict !== "unhealthy" && split.length === 0,
    reasons: [...health.reasons, ...split],
    ...(isLost && { isLost }),
    ...(isExclusive && { isExclusive }),
    withheld: null,
    ...(isSplit && devices.length > 0 ? { mig: devices } : {}),
  };
}
