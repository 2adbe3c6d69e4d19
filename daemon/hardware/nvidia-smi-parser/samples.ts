import { countOf, faultOf, type LeafFault, quantityOf, uuidOf, wordOf } from "./leaf.ts";

/** The readings of one GPU at one moment. */
export interface GpuSample {
  readonly uuid: string;
  /** Null on a GPU in MIG mode. */
  readonly gpuPercent: number | null;
  /** The share of time in which its memory was read or written. */
  readonly memoryPercent: number | null;
  readonly memoryUsedMiB: number | null;
  readonly temperatureC: number | null;
  readonly powerW: number | null;
  readonly powerLimitW: number | null;
  /** Memory errors since the driver was loaded. */
  readonly uncorrectableErrors: number | null;
  /** The slowdowns that the hardware forces, e.g. `hw_thermal_slowdown`. */
  readonly slowdowns: readonly string[];
  readonly recoveryAction: string | null;
  /** The failure that nvidia-smi wrote in place of some value. */
  readonly fault: LeafFault | null;
}

/**
 * The fields for `--query-gpu`. A driver names a field that it does not know. Any field except the first can then be
 * left out.
 */
export const SAMPLE_FIELDS: readonly string[] = [
  "uuid",
  "utilization.gpu",
  "memory.used",
  "temperature.gpu",
  "power.draw",
  "power.limit",
  "utilization.memory",
  "ecc.errors.uncorrected.volatile.total",
  "clocks_throttle_reasons.active",
  "gpu_recovery_action",
];

/**
 * The field of each column. The header comes once before the rows, such as `uuid, utilization.gpu [%]`. Null if the
 * line is not a header.
 */
export function sampleColumnsIn(line: string): readonly string[] | null {
  const columns = cellsOf(line).map((cell) =>
    cell.replace(/ \[[^\]]*\]$/, "").replace(/^clocks_event_reasons/, "clocks_throttle_reasons"),
  );
  return columns.includes("uuid") ? columns : null;
}

/**
 * Reads one row below such a header. Null if the line is not a row, or if its GPU does not report a uuid. Never throws.
 */
export function sampleIn(line: string, columns: readonly string[]): GpuSample | null {
  const cells = cellsOf(line);
  const cell = (field: string): string | null => cells[columns.indexOf(field)] ?? null;
  const uuid = uuidOf(cell("uuid"));
  if (uuid === null || cells.length !== columns.length) return null;
  return {
    uuid,
    gpuPercent: quantityOf(cell("utilization.gpu"), "%"),
    memoryPercent: quantityOf(cell("utilization.memory"), "%"),
    memoryUsedMiB: quantityOf(cell("memory.used"), "MiB"),
    temperatureC: countOf(cell("temperature.gpu")),
    powerW: quantityOf(cell("power.draw"), "W"),
    powerLimitW: quantityOf(cell("power.limit"), "W"),
    uncorrectableErrors: countOf(cell("ecc.errors.uncorrected.volatile.total")),
    slowdowns: slowdownsIn(cell("clocks_throttle_reasons.active")),
    recoveryAction: wordOf(cell("gpu_recovery_action")),
    fault: SAMPLE_FIELDS.map((field) => faultOf(cell(field) ?? "")).find((fault) => fault !== null) ?? null,
  };
}

/**
 * Whether the health of a GPU changed between two samples. Slowdowns do not count, because they come and go with the
 * load.
 */
export function healthDiffers(before: GpuSample, after: GpuSample): boolean {
  return (
    before.fault !== after.fault ||
    before.recoveryAction !== after.recoveryAction ||
    before.uncorrectableErrors !== after.uncorrectableErrors
  );
}

/**
 * Whether the GPU does work. A kernel that waits for other ranks keeps it fully busy at about idle power, and leaves its
 * memory alone. Power alone proves no wait: an H200 of 700 W waits at 126 W, and trains a small network at 162 W.
 * Without readings of power, a busy GPU counts as working.
 * A GPU in MIG mode reports no utilization, so its power alone decides.
 */
export function isComputing({ gpuPercent, memoryPercent, powerW, powerLimitW }: GpuSample): boolean {
  const isUnderLoad =
    powerW === null || powerLimitW === null ? null : powerW > powerLimitW * WAITING_POWER_SHARE_MAX;
  if (gpuPercent === null) return isUnderLoad ?? false;
  if (gpuPercent < WAITING_PERCENT_MIN) return gpuPercent > 0;
  return (memoryPercent ?? 0) > 0 || (isUnderLoad ?? true);
}

export const WAITING_PERCENT_MIN = 99;
export const WAITING_POWER_SHARE_MAX = 1 / 3;

/** The bits of `nvmlClocksEventReasons` in nvml.h. */
const SLOWDOWN_BITS: readonly (readonly [name: string, bit: number])[] = [
  ["hw_thermal_slowdown", 0x40],
  ["hw_power_brake_slowdown", 0x80],
];

function slowdownsIn(mask: string | null): readonly string[] {
  if (mask === null || !/^0x[\dA-Fa-f]{1,16}$/.test(mask)) return [];
  return SLOWDOWN_BITS.filter(([, bit]) => (BigInt(mask) & BigInt(bit)) !== 0n).map(([name]) => name);
}

function cellsOf(line: string): readonly string[] {
  return line.split(",").map((cell) => cell.trim());
}
