import { existsSync, globSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../../runtime/run-command.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import type { NodeFault } from "../../model/node/node.ts";
import type { GpuInventory } from "./gpu-inventory.ts";

const MODPROBE_MS_MAX = 10_000;

/** Makes the device files that CUDA needs and a job cannot make, and reports those that stay missing. */
export async function checkGpuDevices(
  { nvlinkDomain }: Pick<GpuInventory, "nvlinkDomain">,
  dev = "/dev",
): Promise<readonly Omit<NodeFault, "since">[]> {
  const has = (name: string): boolean => existsSync(join(dev, name));
  if (!has("nvidiactl")) return [];
  // CUDA would call this setuid program itself, which fails for jobs without new privileges (NVIDIA/enroot#106).
  if (!has("nvidia-uvm")) await runCommand("nvidia-modprobe", ["-u", "-c=0"], { timeoutMs: MODPROBE_MS_MAX });
  const faults: Omit<NodeFault, "since">[] = [];
  if (!has("nvidia-uvm")) {
    const reason = "CUDA needs /dev/nvidia-uvm, which is missing: run sudo nvidia-modprobe -u -c=0";
    faults.push({ kind: "uvm", stopsJobs: false, reason });
  }
  if (nvlinkDomain !== undefined && globSync(join(dev, "nvidia-caps-imex-channels/*")).length === 0) {
    const reason =
      "it is in an NVLink domain without an IMEX channel, so NCCL fails between nodes: set up nvidia-imex, or set NCCL_MNNVL_ENABLE=0";
    faults.push({ kind: "imex", stopsJobs: false, reason });
  }
  return faults;
}

/** NCCL 2.22 asks NVML for every GPU that it can open, and gives up at one of these: "nvmlDeviceGetHandleByIndex failed". */
export function lostDevices(
  gpus: readonly Pick<Gpu, "isLost" | "minorNumber">[],
  prefix = "/dev/nvidia",
): readonly string[] {
  const paths = gpus.filter(({ isLost }) => isLost).map(({ minorNumber }) => `${prefix}${minorNumber}`);
  return paths.filter((path) => existsSync(path));
}

/** The fault of a node that has lost a GPU and cannot hide it. */
export const EXPOSED_GPU_FAULT = {
  kind: "lost-gpu",
  stopsJobs: true,
  reason: "NCCL fails beside its lost GPU, which only a daemon that may mount can hide: reboot the node",
} as const;
