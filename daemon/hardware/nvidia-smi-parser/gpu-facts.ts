import { assessGpuHealth, type HealthFacts } from "./health.ts";
import type { GpuElement } from "./query-document.ts";
import { countOf, faultOf, flagOf, type LeafFault, quantityOf, uuidOf, wordOf } from "./leaf.ts";
import type {
  Ecc,
  Fabric,
  GpuProcess,
  Mig,
  MigDevice,
  MigMode,
  ParsedGpu,
  RemappedRows,
  RetiredPages,
} from "./report.ts";
import { REPORT_LIMITS } from "./report.ts";
import { childOf, childrenOf, leafAt, leavesOf, type Tree } from "./tree.ts";

/** The facts about a GPU that come from the whole document, not from the GPU's own element. */
interface DocumentFacts {
  readonly index: number;
  readonly pciBusId: string | null;
  /** The lines before or after the document that name this GPU. */
  readonly remarks: readonly string[];
}

/** Reads one GPU. The names of elements differ between drivers, so the newest name is tried first. */
export function readGpu(
  { element: gpu, flaw }: GpuElement,
  { index, pciBusId, remarks }: DocumentFacts,
): ParsedGpu {
  const facts = {
    index,
    uuid: uuidOf(leafAt(gpu, "uuid")),
    pciBusId,
    mig: readMig(gpu),
    ecc: readEcc(gpu),
    remappedRows: readRemappedRows(gpu),
    retiredPages: readRetiredPages(gpu),
    recoveryAction: readRecoveryAction(gpu),
    fabric: readFabric(gpu),
    slowdowns: readSlowdowns(gpu),
  };
  const faults = readFaults(gpu);
  const computeMode = wordOf(leafAt(gpu, "compute_mode"));
  return {
    ...facts,
    name: wordOf(leafAt(gpu, "product_name")),
    memoryMiB: quantityOf(leafAt(gpu, "fb_memory_usage", "total"), "MiB"),
    memoryUsedMiB: quantityOf(leafAt(gpu, "fb_memory_usage", "used"), "MiB"),
    minorNumber: countOf(leafAt(gpu, "minor_number")),
    driverModel: wordOf(leafAt(gpu, "driver_model", "current_dm")),
    utilization: {
      gpuPercent: quantityOf(leafAt(gpu, "utilization", "gpu_util"), "%"),
      memoryPercent: quantityOf(leafAt(gpu, "utilization", "memory_util"), "%"),
    },
    temperature: {
      gpuC: quantityOf(leafAt(gpu, "temperature", "gpu_temp"), "C"),
      memoryC: quantityOf(leafAt(gpu, "temperature", "memory_temp"), "C"),
    },
    power: readPower(gpu),
    processes: readProcesses(gpu),
    health: assessGpuHealth({ ...facts, flaw, remarks, faults, computeMode }),
    isLost: faults.some(({ fault }) => fault === "GPU is lost"),
    isExclusive: computeMode === "Exclusive_Process",
  };
}

function readMig(gpu: Tree): Mig {
  const elements = [
    ...childrenOf(childOf(gpu, "mig_devices"), "mig_device"),
    // In the plain text, no element encloses the MIG devices.
    ...childrenOf(gpu, "mig_device"),
  ];
  return {
    mode: migModeOf(leafAt(gpu, "mig_mode", "current_mig")),
    pendingMode: migModeOf(leafAt(gpu, "mig_mode", "pending_mig")),
    devices: elements.slice(0, REPORT_LIMITS.migDevicesMax).map(readMigDevice),
  };
}

function readMigDevice(device: Tree, position: number): MigDevice {
  return {
    index: countOf(leafAt(device, "index")) ?? position,
    gpuInstanceId: countOf(leafAt(device, "gpu_instance_id")),
    computeInstanceId: countOf(leafAt(device, "compute_instance_id")),
    memoryMiB: quantityOf(leafAt(device, "fb_memory_usage", "total"), "MiB"),
    uuid: null,
    profile: null,
  };
}

function migModeOf(text: string | null): MigMode {
  const enabled = flagOf(text);
  if (enabled === null) return "unsupported";
  return enabled ? "enabled" : "disabled";
}

function readEcc(gpu: Tree): Ecc {
  const errors = childOf(gpu, "ecc_errors");
  const now = childOf(errors, "volatile");
  const ever = childOf(errors, "aggregate");
  return {
    enabled: flagOf(leafAt(gpu, "ecc_mode", "current_ecc")),
    volatileCorrectable: correctableIn(now),
    volatileUncorrectable: uncorrectableIn(now),
    aggregateCorrectable: correctableIn(ever),
    aggregateUncorrectable: uncorrectableIn(ever),
    sramThresholdExceeded: flagOf(leafAt(ever, "sram_threshold_exceeded")),
    unrepairableMemory: flagOf(leafAt(errors, "unrepairable_memory")),
    repairPending: eitherFlag(leafAt(errors, "channel_repair_pending"), leafAt(errors, "tpc_repair_pending")),
  };
}

/**
 * GPUs up to Volta count single-bit and double-bit errors. Since Turing they count correctable and uncorrectable ones.
 */
function correctableIn(counts: Tree | null): number | null {
  return (
    sumOf(counts, ["sram_correctable", "dram_correctable"]) ?? countOf(leafAt(counts, "single_bit", "total"))
  );
}

/** Since driver 545, uncorrectable SRAM errors are split into parity and SEC-DED errors. */
function uncorrectableIn(counts: Tree | null): number | null {
  const names = [
    "sram_uncorrectable",
    "sram_uncorrectable_parity",
    "sram_uncorrectable_secded",
    "dram_uncorrectable",
  ];
  return sumOf(counts, names) ?? countOf(leafAt(counts, "double_bit", "total"));
}

function sumOf(counts: Tree | null, names: readonly string[]): number | null {
  const known = names.map((name) => countOf(leafAt(counts, name))).filter((count) => count !== null);
  return known.length === 0 ? null : known.reduce((sum, count) => sum + count, 0);
}

function readRemappedRows(gpu: Tree): RemappedRows {
  const rows = childOf(gpu, "remapped_rows");
  return {
    correctable: countOf(leafAt(rows, "remapped_row_corr")),
    uncorrectable: countOf(leafAt(rows, "remapped_row_unc")),
    pending: flagOf(leafAt(rows, "remapped_row_pending")),
    failure: flagOf(leafAt(rows, "remapped_row_failure")),
  };
}

function readRetiredPages(gpu: Tree): RetiredPages {
  const pages = childOf(gpu, "retired_pages");
  return {
    singleBit: countOf(
      leafAt(pages, "multiple_single_bit_retirement", "retired_count") ?? leafAt(pages, "single_bit_ecc"),
    ),
    doubleBit: countOf(
      leafAt(pages, "double_bit_retirement", "retired_count") ?? leafAt(pages, "double_bit_ecc"),
    ),
    pending: eitherFlag(leafAt(pages, "pending_retirement"), leafAt(pages, "pending_blacklist")),
  };
}

function readRecoveryAction(gpu: Tree): string | null {
  const action = wordOf(leafAt(gpu, "gpu_recovery_action"));
  if (action !== null) return action;
  if (flagOf(leafAt(gpu, "gpu_reset_status", "reset_required")) === true) return "Reset";
  if (flagOf(leafAt(gpu, "gpu_reset_status", "drain_and_reset_recommended")) === true)
    return "Drain and Reset";
  return null;
}

function readFabric(gpu: Tree): Fabric {
  const fabric = childOf(gpu, "fabric");
  const cluster = wordOf(leafAt(fabric, "clusterUuid")) ?? "";
  const domain = `${cluster}.${wordOf(leafAt(fabric, "cliqueId"))}`;
  const state = wordOf(leafAt(fabric, "state"));
  // Here `Not Supported` and `Unknown Error` are no missing values: NVML 550 names some failures of the fabric so.
  const status = leafAt(fabric, "status")?.slice(0, REPORT_LIMITS.wordCharsMax) ?? null;
  return {
    // NCCL takes a UUID of zeros for no domain (src/mnnvl.cc).
    ...(/[^0-]/.test(cluster) && /^[\da-f-]{36}\.\d{1,10}$/.test(domain) && { domain }),
    state,
    status: state === "Completed" ? status : wordOf(status),
    summary: wordOf(leafAt(fabric, "health", "summary")),
    bandwidth: wordOf(leafAt(fabric, "health", "bandwidth")),
    routeUnhealthy: flagOf(leafAt(fabric, "health", "route_unhealthy")),
  };
}

/**
 * The slowdowns that the hardware forces. Software slowdowns and power caps are normal, so they do not count. Up to
 * driver 525 the element is called `clocks_throttle_reasons`.
 */
function readSlowdowns(gpu: Tree): readonly string[] {
  const reasons = childOf(gpu, "clocks_event_reasons") ?? childOf(gpu, "clocks_throttle_reasons") ?? "";
  const active = [...leavesOf(reasons, new Set())].filter(({ text }) => flagOf(text) === true);
  return ["hw_thermal_slowdown", "hw_power_brake_slowdown"].filter((name) =>
    active.some(({ path }) => path.endsWith(name)),
  );
}

/** These elements contain process names, which users choose, so they say nothing about the GPU's health. */
const NOT_EVIDENCE: ReadonlySet<string> = new Set(["processes", "accounted_processes"]);

function readFaults(gpu: Tree): HealthFacts["faults"] {
  const faults: { path: string; fault: LeafFault }[] = [];
  for (const { path, text } of leavesOf(gpu, NOT_EVIDENCE)) {
    const fault = faultOf(text);
    if (fault !== null) faults.push({ path, fault });
  }
  return faults;
}

/**
 * The element is `power_readings` up to driver 525 and `gpu_power_readings` since 535. The name of the power draw
 * changed too.
 */
function readPower(gpu: Tree): ParsedGpu["power"] {
  const readings = childOf(gpu, "gpu_power_readings") ?? childOf(gpu, "power_readings");
  const watts = (names: readonly string[]): number | null => {
    for (const name of names) {
      const value = quantityOf(leafAt(readings, name), "W");
      if (value !== null) return value;
    }
    return null;
  };
  return {
    drawW: watts(["average_power_draw", "instant_power_draw", "power_draw"]),
    limitW: watts(["current_power_limit", "enforced_power_limit", "power_limit"]),
  };
}

function readProcesses(gpu: Tree): readonly GpuProcess[] {
  const processes: GpuProcess[] = [];
  for (const info of childrenOf(childOf(gpu, "processes"), "process_info")) {
    const pid = countOf(leafAt(info, "pid") ?? leafAt(info));
    if (pid === null || processes.length === REPORT_LIMITS.processesMax) continue;
    processes.push({
      pid,
      name: (leafAt(info, "process_name") ?? "").slice(0, REPORT_LIMITS.wordCharsMax),
      type: processTypeOf(leafAt(info, "type")),
      usedMemoryMiB: quantityOf(leafAt(info, "used_memory"), "MiB"),
    });
  }
  return processes;
}

function processTypeOf(text: string | null): GpuProcess["type"] {
  switch (text) {
    case "C":
    case "M+C":
      return "compute";
    case "G":
      return "graphics";
    case "C+G":
      return "both";
    default:
      return "unknown";
  }
}

function eitherFlag(first: string | null, second: string | null): boolean | null {
  const flags = [flagOf(first), flagOf(second)];
  if (flags.includes(true)) return true;
  return flags.includes(false) ? false : null;
}
