import { isComplete, whyNothing } from "./nvidia-smi-answer.ts";
import {
  type ComputeProcess,
  COMPUTE_APPS_QUERY,
  parseComputeApps,
} from "./nvidia-smi-parser/compute-apps.ts";
import type { ParsedGpu } from "./nvidia-smi-parser/report.ts";
import { readGpus } from "./nvidia-smi.ts";
import { queryGpus } from "./query-gpus.ts";
import type { CommandOptions } from "../../runtime/run-command.ts";

/** The compute processes on the GPUs of this machine. `unknown` proves nothing: a GPU may be in use or free. */
export type GpuProcesses =
  | { readonly kind: "known"; readonly processes: readonly ComputeProcess[] }
  | { readonly kind: "unknown"; readonly reason: string };

/** The memory in use on a GPU and all of its processes, also those that only draw. */
export type GpuOccupancy = Pick<ParsedGpu, "uuid" | "driverModel" | "memoryUsedMiB" | "processes">;

const TIMEOUT_MS = 30_000;

/**
 * Lists the compute processes on all GPUs of this machine that are not lost, of every user. Processes in
 * other containers are listed too, under their pid on the host. Never rejects.
 */
export async function computeProcesses(
  options: CommandOptions = { timeoutMs: TIMEOUT_MS },
): Promise<GpuProcesses> {
  const { end } = await queryGpus(COMPUTE_APPS_QUERY, options);
  // An incomplete list could make a busy GPU look free.
  if (end.kind !== "exited" || !isComplete(end.exitCode)) {
    const { reason, nextStep } = whyNothing(end, null);
    return { kind: "unknown", reason: `${reason}; ${nextStep}` };
  }
  const apps = parseComputeApps(end.stdout);
  if (apps.kind === "processes") return { kind: "known", processes: apps.processes };
  return { kind: "unknown", reason: `cannot list compute processes: nvidia-smi printed: ${apps.text}` };
}

/** Empty if nvidia-smi gives no answer. Never rejects. */
export async function readOccupancy(): Promise<readonly GpuOccupancy[]> {
  const reading = await readGpus({ timeoutMs: TIMEOUT_MS });
  return reading.kind === "gpus" ? reading.report.gpus : [];
}
