import { basename } from "node:path";
import type { Gpu } from "../../../model/node/inventory.ts";
import { bootClockMs } from "../../executor/boot-clock.ts";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { environmentOf } from "../../executor/processes/part-of-process.ts";
import { commandLine, liveProcess, TICK_MS, userOf } from "../../executor/processes/processes.ts";
import type { GpuOccupancy, GpuProcesses } from "../../hardware/compute-processes.ts";
import type { DeviceHolder } from "../../hardware/device-holders.ts";

/** The users of this machine's GPUs. `unknown` proves nothing: a GPU may be in use or free. */
export type GpuUsers =
  | { readonly kind: "known"; readonly users: readonly GpuUser[] }
  | { readonly kind: "unknown"; readonly reason: string };

export type GpuUser =
  /** A process of an attempt on this node, such as `12.1`. */
  (
    | { readonly kind: "part"; readonly attempt: string }
    /** Any other process that computes. Jobs may run beside one that is `tolerated`. */
    | { readonly kind: "other" | "tolerated" }
    /**
     * The driver names a process that this daemon cannot find (`unseen`), or names none although memory is in use
     * (`unlisted`). The process has died without releasing the GPU yet, or runs in a container that is not visible here.
     */
    | { readonly kind: "unseen" | "unlisted" }
    /** It only has the device file open, and may have escaped from an attempt. The time is of `performance.now`. */
    | { readonly kind: "stray"; readonly startedAtMs: number }
  ) & {
    /** The whole GPU, also for a process on one of its MIG devices. */
    readonly gpuUuid: string;
    /** For display: `python train.py (pid 12, user bob)`. */
    readonly who: string;
  };

export interface GpuUsersSources {
  readonly computeProcesses: () => Promise<GpuProcesses>;
  /** Slow, so it is asked only if the other sources leave a doubt. */
  readonly occupancy: () => Promise<readonly GpuOccupancy[]>;
  /** Memory in use some seconds ago; null if unknown. */
  readonly sampledMiB: (uuid: string) => number | null;
  readonly deviceHolders: () => Promise<readonly DeviceHolder[]>;
  /** The attempt on this node that a process belongs to, or null. */
  readonly partOf: (pid: number) => string | null;
}

/** The node's settings, as in `DaemonConfig`. */
export interface GpuTolerance {
  readonly ignoredGpuPrograms?: readonly string[];
  readonly foreignGpuMemoryMiB?: number;
}

type Listed = Extract<GpuProcesses, { kind: "known" }>["processes"][number];

/** Monitors and services that hold GPUs without work of their own. */
const SERVICES = [
  "dcgm-exporter",
  "gnome-remote-desktop-daemon",
  "nv-fabricmanager",
  "nv-hostengine",
  "nvidia-cuda-mps-server",
  "nvidia-imex",
  "nvidia-persistenced",
  "nvidia-smi",
  "nvitop",
  "nvsm_core",
  "nvtop",
  // WSL runs it where the daemon cannot see it (microsoft/wslg#919).
  "Xwayland",
];
/** A service or desktop program with more memory does real work, such as a stress test or rendering. */
export const BACKGROUND_MIB_MAX = 1_024;
/** Older drivers count the memory that they reserve as used, so this share of a GPU proves nothing. */
export const RESERVED_SHARE_MAX = 1 / 8;
/** The processes of a pool's prolog and epilog inherit this variable. */
const POOL_HOOK_ENTRY = "GPUMESH_POOL_HOOK=";
/** The kernel cuts the name of a process to this length: proc_pid_comm(5). */
const COMM_LENGTH_MAX = 15;

/** Finds the users of the GPUs. The driver's process list and the memory in use decide. */
export async function readGpuUsers(
  gpus: readonly Gpu[],
  sources: GpuUsersSources,
  tolerance: GpuTolerance = {},
): Promise<GpuUsers> {
  const [computing, holders] = await Promise.all([sources.computeProcesses(), sources.deviceHolders()]);
  if (computing.kind === "unknown") return computing;
  let occupancy: Promise<readonly GpuOccupancy[]> | undefined;
  const reading: Reading = {
    ignoredGpuPrograms: tolerance.ignoredGpuPrograms ?? [],
    foreignGpuMemoryMiB: tolerance.foreignGpuMemoryMiB ?? 0,
    sources,
    occupancy: async (gpu) => (await (occupancy ??= sources.occupancy())).find(({ uuid }) => uuid === gpu),
  };
  const users: GpuUser[] = [];
  for (const gpu of gpus) {
    const listed = computing.processes.filter(({ gpuUuid }) => gpuUuid === gpu.uuid);
    users.push(...(await (listed.length > 0 ? classify(listed, reading) : findUnlisted(gpu, reading))));
  }
  // A process opens the files of all GPUs and its children inherit them, but the driver names the GPU that it uses.
  const sessions = new Set(computing.processes.map(({ pid }) => liveProcess(pid)?.session));
  const silent = holders.filter(({ pid }) => !sessions.has(liveProcess(pid)?.session));
  return { kind: "known", users: [...users, ...silent.flatMap((holder) => asStray(holder, gpus, reading))] };
}

interface Reading extends Required<GpuTolerance> {
  readonly sources: GpuUsersSources;
  readonly occupancy: (uuid: string) => Promise<GpuOccupancy | undefined>;
}

/** @param listed the compute processes of one GPU */
async function classify(listed: readonly Listed[], reading: Reading): Promise<readonly GpuUser[]> {
  const users: GpuUser[] = [];
  let foreignMiB = 0;
  for (const each of listed) {
    const { gpuUuid, pid, name } = each;
    const attempt = reading.sources.partOf(pid);
    // In this order: a process that has just exited has no attempt either, and must not count as foreign.
    const isSeen = liveProcess(pid) !== undefined;
    const who = isSeen ? describe(pid) : `${name || "?"} (pid ${pid})`;
    if (isSeen && attempt !== null)
      users.push({ gpuUuid, kind: "part", attempt, who: `${who} of attempt ${attempt}` });
    else if (await isBackground(each, reading)) users.push({ gpuUuid, kind: "tolerated", who });
    else {
      users.push({ gpuUuid, kind: isSeen ? "other" : "unseen", who });
      foreignMiB += each.memoryMiB ?? Infinity;
    }
  }
  if (reading.foreignGpuMemoryMiB === 0 || foreignMiB > reading.foreignGpuMemoryMiB) return users;
  return users.map((user) => (user.kind === "other" ? { ...user, kind: "tolerated" } : user));
}

async function isBackground({ gpuUuid, pid, name, memoryMiB }: Listed, reading: Reading): Promise<boolean> {
  const isAmong = (programs: readonly string[]): boolean =>
    programs.includes(basename(name)) || runsAny(pid, programs);
  if (isAmong(reading.ignoredGpuPrograms) || isFromPoolHook(pid)) return true;
  if ((memoryMiB ?? 0) > BACKGROUND_MIB_MAX) return false;
  if (isAmong(SERVICES)) return true;
  // Browsers, terminals and file managers compute and draw: type C+G.
  const processes = (await reading.occupancy(gpuUuid))?.processes ?? [];
  return processes.some((each) => each.pid === pid && each.type === "both");
}

async function findUnlisted({ uuid, name, memoryMiB }: Gpu, reading: Reading): Promise<readonly GpuUser[]> {
  // Linux manages their memory as a NUMA node, and keeps pages after a process ends (nvidia-smi(1), FB Memory Usage).
  if (/\b(?:G[HB]\d00|GB10)\b/.test(name)) return [];
  const idleMiB = Math.max(
    BACKGROUND_MIB_MAX,
    (memoryMiB ?? 0) * RESERVED_SHARE_MAX,
    reading.foreignGpuMemoryMiB,
  );
  if ((reading.sources.sampledMiB(uuid) ?? 0) <= idleMiB) return [];
  // The sample may show a job that has just ended, or the graphics of a desktop.
  const now = await reading.occupancy(uuid);
  if (now === undefined || now.processes.length > 0 || (now.memoryUsedMiB ?? 0) <= idleMiB) return [];
  // Under WSL, the driver counts the memory of Windows' programs and lists none of them (noonghunna/club-3090#1190).
  if (now.driverModel !== null) return [];
  // The exact amount would change the node's facts with each reading.
  return [
    {
      gpuUuid: uuid,
      kind: "unlisted",
      who: `an unidentified process that holds over ${Math.floor(idleMiB)} MiB`,
    },
  ];
}

/**
 * A process can escape only from an attempt without a cgroup, and is then still in the daemon's cgroup. That excludes
 * other services, containers and login sessions.
 */
function asStray(
  { pid, minorNumbers }: DeviceHolder,
  gpus: readonly Gpu[],
  reading: Reading,
): readonly GpuUser[] {
  const stat = liveProcess(pid);
  if (stat === undefined || readIfThere(`/proc/${pid}/cgroup`) !== readIfThere("/proc/self/cgroup"))
    return [];
  const isOwnChild = liveProcess(stat.session)?.parent === process.pid;
  const isIgnored = runsAny(pid, [...SERVICES, ...reading.ignoredGpuPrograms]) || isFromPoolHook(pid);
  if (isOwnChild || isIgnored || reading.sources.partOf(pid) !== null) return [];
  // It may have exited before its attempt was looked up.
  if (liveProcess(pid) === undefined) return [];
  const startedAtMs = performance.now() - (bootClockMs() - stat.startTime * TICK_MS);
  return gpus
    .filter((gpu) => minorNumbers.includes(gpu.minorNumber ?? gpu.index))
    .map(({ uuid }) => ({ gpuUuid: uuid, kind: "stray", startedAtMs, who: describe(pid) }));
}

function runsAny(pid: number, programs: readonly string[]): boolean {
  const name = readIfThere(`/proc/${pid}/comm`)?.trimEnd();
  return programs.some((program) => program.slice(0, COMM_LENGTH_MAX) === name);
}

function isFromPoolHook(pid: number): boolean {
  return [...environmentOf(pid)].some((entry) => entry.startsWith(POOL_HOOK_ENTRY));
}

function describe(pid: number): string {
  return `${commandLine(pid, 80)} (pid ${pid}, user ${userOf(pid) ?? "unknown"})`;
}
