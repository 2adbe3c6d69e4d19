import type { Gpu } from "../../../scheduler/model/node/inventory.ts";
import { commandLine, liveProcess, userOf } from "../../executor/processes/processes.ts";
import type { GpuProcesses } from "../../hardware/compute-processes.ts";
import type { DeviceHolder } from "../../hardware/device-holders.ts";

/** Who uses the GPUs of this machine. `unknown` proves nothing: a GPU may be in use or free. */
export type GpuUsers =
  | { readonly kind: "known"; readonly users: readonly GpuUser[] }
  | { readonly kind: "unknown"; readonly reason: string };

/**
 * `part`: a process of an attempt on this node, such as `12.1`. `other`: any other process. `unseen`: the driver names
 * a process that this daemon cannot find. Either it has died and the driver has not released the GPU yet, or it runs in
 * a container whose processes are not visible here.
 */
export type GpuUser = (
  { readonly kind: "part"; readonly attempt: string } | { readonly kind: "other" | "unseen" }
) & {
  /** The whole GPU, also for a process on one of its MIG devices. */
  readonly gpuUuid: string;
  /** For display: `python train.py (pid 12, user bob)`. */
  readonly who: string;
};

export interface GpuUsersSources {
  readonly computeProcesses: () => Promise<GpuProcesses>;
  readonly deviceHolders: () => Promise<readonly DeviceHolder[]>;
  /** The attempt on this node that a process belongs to, or null. */
  readonly partOf: (pid: number) => string | null;
}

/**
 * Joins the processes that the driver names with those that have GPU device files open. The driver names the GPU on
 * which a process computes. Open files say less: a process opens those of all GPUs, and its children inherit them. So
 * an open file counts only if the driver does not account for it: its process belongs to no attempt, and no process in
 * its session computes.
 */
export async function readGpuUsers(gpus: readonly Gpu[], sources: GpuUsersSources): Promise<GpuUsers> {
  const [computing, holders] = await Promise.all([sources.computeProcesses(), sources.deviceHolders()]);
  if (computing.kind === "unknown") return computing;
  const users = computing.processes.map(({ gpuUuid, pid, name }): GpuUser => {
    if (liveProcess(pid) === undefined)
      return { gpuUuid, kind: "unseen", who: `${name || "?"} (pid ${pid})` };
    const attempt = sources.partOf(pid);
    if (attempt !== null)
      return { gpuUuid, kind: "part", attempt, who: `${describe(pid)} of attempt ${attempt}` };
    return { gpuUuid, kind: "other", who: describe(pid) };
  });
  const sessions = new Set(computing.processes.map(({ pid }) => liveProcess(pid)?.session));
  for (const { pid, minorNumbers } of holders) {
    if (sessions.has(liveProcess(pid)?.session) || sources.partOf(pid) !== null) continue;
    const held = gpus.filter((gpu) => minorNumbers.includes(gpu.minorNumber ?? gpu.index));
    for (const { uuid } of held) users.push({ gpuUuid: uuid, kind: "other", who: describe(pid) });
  }
  return { kind: "known", users };
}

function describe(pid: number): string {
  return `${commandLine(pid, 80)} (pid ${pid}, user ${userOf(pid) ?? "unknown"})`;
}
