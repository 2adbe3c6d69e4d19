import { formatInstant } from "../../../model/text/instant.ts";
import { normalPciBusId } from "./pci.ts";
import type { GpuHealth, NvidiaSmiReport, ParsedGpu } from "./report.ts";

/** A GPU error that the driver wrote to the kernel log. */
export interface Xid {
  /** In the same form as in `ParsedGpu`. */
  readonly pciBusId: string;
  readonly code: number;
  /** A fatal SXid: the device is an NVSwitch, which all GPUs depend on. */
  readonly isOfSwitch?: true;
  /** When the driver wrote it (Unix ms). */
  readonly at: number;
  /** The driver's text after the code. */
  readonly text: string;
}

/**
 * Errors that only a reset of the GPU or a reboot clears, according to NVIDIA's Xid catalog. 109 is not among them,
 * because a program causes it as often as the GPU does.
 */
const NEED_RESET = new Set([
  46, 48, 54, 62, 64, 74, 79, 95, 110, 119, 120, 136, 140, 143, 144, 145, 146, 147, 148, 149, 150, 151, 155,
  156, 158, 167,
]);
/** After these errors the GPU goes on, but an operator should watch it. All other errors are faults of a program. */
const WORTH_NOTING = new Set([63, 92, 94, 109]);
/** `nvidia-nvswitch0: SXid (PCI:0000:c3:00.0): 20034, Fatal, Link 12 LTSSM Fault Up` */
const FATAL_SXID = /SXid \(PCI:([0-9a-f:.]+)\): (\d{5}), (Fatal.*)$/i;
const TEXT_CHARS_MAX = 120;

/**
 * Reads a line of the kernel log such as `NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus.`; null for any
 * other line. A MIG instance may follow the device: ` GPU-I:02 GPU-CI:00`. Source: krcReportXid in
 * open-gpu-kernel-modules, src/nvidia/src/kernel/gpu/rc/kernel_rc.c.
 */
export function xidIn(line: string, at: number): Xid | null {
  const ofSwitch = FATAL_SXID.exec(line);
  const match = ofSwitch ?? /NVRM: Xid \((?:PCI:)?([0-9a-f:.]+)[^)]*\): (\d{1,4})(?:, *(.*))?$/i.exec(line);
  if (match === null) return null;
  const [, device = "", code = "", rest = ""] = match;
  // The driver omits the function of the PCI device, which is 0 for every GPU.
  const pciBusId = normalPciBusId(device.includes(".") ? device : `${device}.0`);
  if (pciBusId === null) return null;
  const text = rest
    .replace(/pid=[^,]*, (?:name=[^,]*, )?/, "")
    .trim()
    .slice(0, TEXT_CHARS_MAX);
  return { pciBusId, code: Number(code), at, text, ...(ofSwitch === null ? {} : { isOfSwitch: true }) };
}

/** Whether the error is about the GPU, and not about a program that used it. */
export function concernsGpu({ code, isOfSwitch }: Xid): boolean {
  return isOfSwitch === true || NEED_RESET.has(code) || WORTH_NOTING.has(code);
}

/** Adds the GPU errors of the kernel log to the health of the GPUs. */
export function withXids(report: NvidiaSmiReport, xids: readonly Xid[]): NvidiaSmiReport {
  return { ...report, gpus: report.gpus.map((gpu) => ({ ...gpu, health: healthWith(gpu, xids) })) };
}

/**
 * A driver with a recovery action decides, because it also knows when the GPU was repaired. An older driver has none, so
 * there the error counts until `node reset-gpu` or a reboot.
 */
function healthWith(gpu: ParsedGpu, xids: readonly Xid[]): GpuHealth {
  const { health, pciBusId, recoveryAction } = gpu;
  const own = xids.filter((xid) => xid.pciBusId === pciBusId || xid.isOfSwitch === true);
  if (own.length === 0) return health;
  const isOut = recoveryAction === null && own.some(({ code }) => NEED_RESET.has(code));
  const reasons = own.map((xid) => reasonOf(xid, recoveryAction === null));
  return {
    verdict: isOut || health.verdict === "unhealthy" ? "unhealthy" : "degraded",
    reasons: [...health.reasons, ...reasons],
  };
}

function reasonOf({ code, at, text, isOfSwitch }: Xid, isLastWord: boolean): string {
  const said = `${isOfSwitch === true ? "NVSwitch SXid" : "Xid"} ${code} in the kernel log at ${formatInstant(at)}`;
  const what = text === "" ? said : `${said} (${text})`;
  return isLastWord && NEED_RESET.has(code) ? `${what}: drain the node and reboot it` : what;
}
