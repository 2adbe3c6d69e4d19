import { access, constants, readdir, readFile, statfs } from "node:fs/promises";
import { join } from "node:path";
import { hasErrorCode } from "../../runtime/errors.ts";
import { DISK_FAULT, findDiskCause } from "../../model/node/disk-fault.ts";
import { SCRATCH_FAULT, type NodeFault } from "../../model/node/node.ts";

/** The readings that show whether a machine as a whole can run jobs. */
export interface MachineReadings {
  /** As `Scratch.problem`. */
  readonly scratchProblem?: string | null;
  /** The fuller of the disks of the data folder and of the jobs; null if it cannot be read. */
  readonly disk: Disk | null;
  /** The job that has filled the disk, with how much it has written there; null if no single job has. */
  readonly diskFilledBy: string | null;
  /** Why the data folder is no longer the one that the daemon started with; null if it still is. */
  readonly folderProblem: string | null;
  /** The mount folders of the file systems that do not answer. */
  readonly hanging: readonly string[];
  /** Why the GPUs cannot be read, with the next step; null if they can, or if there are none. */
  readonly gpuProblem: string | null;
  readonly deviceFaults?: readonly Omit<NodeFault, "since">[];
  /** The PCI bus has a GPU, but there is no nvidia-smi. */
  readonly lacksDriver?: boolean;
  /** How far this machine's wall clock is ahead of the leader's; negative if it is behind. */
  readonly clockAheadMs: number;
}

export interface Disk {
  readonly path: string;
  readonly isReadOnly: boolean;
  readonly freeMiB: number;
  readonly totalMiB: number;
  readonly freeFiles: number;
  /** 0 if the file system does not count its files. */
  readonly totalFiles: number;
}

/** The least free share of a disk, for MiB and for files. With less, a job could soon fail to write its output. */
export const FREE_SHARE_MIN = 0.05;
export const FREE_MIN = 1_024;
const HANGING_TOLD_MAX = 8;
const KIND_LENGTH_MAX = 256;
/** A full disk counts as full until its free space is this many times the minimum. */
export const RELIEF = 1.5;
/** Programs that compare times or sign requests fail if a clock is minutes off. This limit warns before that. */
const CLOCK_OFF_MAX_MS = 30_000;

/**
 * Finds the faults of the machine as a whole, each with its next step. Returns none for a healthy machine.
 *
 * @param known the faults found before: a fault that persists keeps its text and its time
 * @param now Unix ms
 */
export function checkMachineHealth(
  {
    disk,
    diskFilledBy,
    folderProblem,
    scratchProblem,
    hanging,
    gpuProblem,
    lacksDriver,
    deviceFaults = [],
    clockAheadMs,
  }: MachineReadings,
  known: readonly NodeFault[],
  now: number,
): readonly NodeFault[] {
  const wasFull = known.some(({ kind }) => kind === DISK_FAULT);
  const found: Omit<NodeFault, "since">[] = [...deviceFaults];
  const diskProblem = disk === null ? null : problemOf(disk, wasFull, diskFilledBy);
  if (folderProblem !== null) found.push({ kind: "folder", stopsJobs: true, reason: folderProblem });
  if (scratchProblem) found.push({ kind: SCRATCH_FAULT, stopsJobs: true, reason: scratchProblem });
  if (gpuProblem !== null) found.push({ kind: "gpus", stopsJobs: true, reason: gpuProblem });
  if (lacksDriver === true) {
    const reason = "it has an NVIDIA GPU but no nvidia-smi, so jobs get no GPU: install the driver";
    found.push({ kind: "driver", stopsJobs: false, reason });
  }
  if (diskProblem !== null) found.push({ kind: DISK_FAULT, stopsJobs: true, reason: diskProblem });
  if (Math.abs(clockAheadMs) > CLOCK_OFF_MAX_MS) {
    const off = `${Math.round(Math.abs(clockAheadMs) / 1_000)} s ${clockAheadMs > 0 ? "ahead of" : "behind"}`;
    const reason = `its clock is ${off} the mesh's: sync it and the leader's with chronyd or systemd-timesyncd`;
    // Jobs may go on, because the wrong clock may be the leader's. Then all other machines seem to be off.
    found.push({ kind: "clock", stopsJobs: false, reason });
  }
  // Jobs that do not use this file system go on. New jobs that would use it are refused.
  for (const mount of hanging.slice(0, HANGING_TOLD_MAX)) {
    const reason = `the file system on ${mount} does not answer: check its server, or unmount it with umount -f -l`;
    found.push({ kind: `hangs ${mount}`.slice(0, KIND_LENGTH_MAX), stopsJobs: false, reason });
  }
  return found.map(
    (fault) =>
      known.find((old) => old.kind === fault.kind && findDiskCause(old) === findDiskCause(fault)) ?? {
        ...fault,
        since: now,
      },
  );
}

function problemOf(disk: Disk, wasFull: boolean, filledBy: string | null): string | null {
  const { path, isReadOnly, freeMiB, freeFiles } = disk;
  if (isReadOnly) return `the disk of ${path} is read-only: look for its errors in the kernel log (dmesg)`;
  const { mib, files } = missingOn(disk, wasFull);
  const most = filledBy === null ? "" : `; the largest share belongs to ${filledBy}`;
  if (mib > 0) return `the disk of ${path} is full (${Math.floor(freeMiB)} MiB free): delete files${most}`;
  if (files > 0) return `the disk of ${path} has only ${freeFiles} free inodes: delete files${most}`;
  return null;
}

/**
 * How many more MiB and files must be free until the disk no longer counts as full. Both are 0 or less if it is not full.
 *
 * @param wasFull a disk that was full before needs more free space
 */
export function missingOn(
  { freeMiB, totalMiB, freeFiles, totalFiles }: Disk,
  wasFull: boolean,
): { readonly mib: number; readonly files: number } {
  const wanted = (total: number): number =>
    (wasFull ? RELIEF : 1) * Math.min(FREE_MIN, FREE_SHARE_MIN * total);
  return { mib: wanted(totalMiB) - freeMiB, files: wanted(totalFiles) - freeFiles };
}

/** The first of these disks that is nearly full or read-only, else the last. Never rejects. */
export async function readWorstDisk(paths: readonly string[]): Promise<Disk | null> {
  const disks = (await Promise.all([...new Set(paths)].map(readDisk))).filter((disk) => disk !== null);
  return disks.find((disk) => problemOf(disk, true, null) !== null) ?? disks.at(-1) ?? null;
}

/** Never rejects. */
export async function readDisk(path: string): Promise<Disk | null> {
  const stats = await statfs(path).catch(() => null);
  if (stats === null) return null;
  const mibPerBlock = stats.bsize / 1_048_576;
  return {
    path,
    isReadOnly: await isReadOnly(path),
    freeMiB: stats.bavail * mibPerBlock,
    totalMiB: stats.blocks * mibPerBlock,
    freeFiles: stats.ffree,
    totalFiles: stats.files,
  };
}

/** Asks for write access to the path. Root is refused only if the file system takes no writes at all. */
async function isReadOnly(path: string): Promise<boolean> {
  const error: unknown = await access(path, constants.W_OK).then(
    () => null,
    (reason: unknown) => reason,
  );
  return hasErrorCode(error, "EROFS");
}

const NVIDIA = "0x10de";
/** The PCI classes of display controllers: VGA and 3D. */
const DISPLAY_CLASS = /^0x030[02]/;

/**
 * Whether the PCI bus has an NVIDIA GPU, whatever the driver says. An installed driver proves no GPU, because images for
 * GPU machines are also used on other machines. Never rejects.
 */
export async function hasNvidiaGpu(devices = "/sys/bus/pci/devices"): Promise<boolean> {
  const names = await readdir(devices).catch(() => []);
  for (const name of names) {
    const read = (file: string): Promise<string> =>
      readFile(join(devices, name, file), "utf8").catch(() => "");
    if ((await read("vendor")).trim() === NVIDIA && DISPLAY_CLASS.test(await read("class"))) return true;
  }
  return false;
}
