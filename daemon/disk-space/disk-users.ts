import { statSync } from "node:fs";
import type { PartRunner } from "../agent/part/part-runner.ts";
import type { PartContext } from "../agent/part/part-context.ts";
import { upperFolderOf } from "../agent/part/code-setup/setup-layer.ts";
import { planPart } from "../agent/part/part-plan.ts";
import { pathOnNode, type JobView } from "../executor/job-view.ts";
import type { BlamingExecutor } from "../executor/blaming-executor.ts";
import { PartFolder, type PartRecord } from "../executor/part-folder.ts";
import { files } from "../guarded-fs/files.ts";
import { mountOf, readMounts } from "../guarded-fs/mount-location.ts";
import { runCommand } from "../../runtime/run-command.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import { heldOn, type OpenFile } from "./open-files.ts";

/** The time that a job gets to end after it has filled the disk. It is short, because saving its work needs space too. */
const GRACE_MS = 4_000;
const COUNTING_MS_MAX = 20_000;

/**
 * Prints how many MiB and how many files the given folders use on the disk with the device number $1. It counts for at
 * most 15 s. It skips files with several names, because they may have existed before under another name.
 */
const COUNT = `device=$1; shift
timeout 15 find "$@" -xdev \\( -type d -o -links 1 \\) -printf '%D %b\\n' 2>/dev/null |
  awk -v device="$device" '$1 == device { files++; blocks += $2 } END { printf "%.0f %d", blocks / 2048, files }'`;

/** A job on this node that may have filled the node's disk. */
export interface DiskUser {
  /** `job 12`. */
  readonly name: string;
  /** The folders that only this job writes to. The folder of its attempt comes first. */
  readonly folders: readonly string[];
  /** Its open files have the paths of this view. */
  readonly view?: JobView | undefined;
  /** The free space of the disk when the job came to this node; undefined if it was not recorded. */
  readonly freeBefore: PartRecord["freeBefore"];
  readonly processes: () => Promise<readonly number[]>;
  /**
   * Ends the job with this reason, as a failure of the job itself. Calls `whileHeld` after the job has stopped writing
   * and before it is told to end.
   */
  readonly end: (reason: string, whileHeld: () => void) => Promise<void>;
}

/** The data that a job has written to the disk since it came, and not removed. */
export interface Written {
  readonly mib: number;
  readonly files: number;
  /** The file or folder with most of the data. */
  readonly place: string;
}

/** The jobs that run on this node. */
export function diskUsers(
  parts: readonly PartRunner[],
  jobs: Pick<PartContext, "jobsDir" | "paths" | "runAs">,
  executor: BlamingExecutor,
  folder: DataFolder,
): readonly DiskUser[] {
  return parts
    .filter(({ entry, isEnding }) => entry.kind === "started" && !isEnding)
    .map(({ name, entry }) => {
      const { handle, launch, setup, setupLayer } = planPart(jobs, entry);
      const overlay = setupLayer ? [upperFolderOf(setupLayer.folder)] : [];
      return {
        name: `job ${entry.job}`,
        folders: [handle.dir, ...(launch.kind === "launch" ? launch.directories : []), ...overlay],
        view: setup.view,
        freeBefore: new PartFolder(folder.executor, name).record()?.freeBefore,
        processes: () => executor.processesOf(handle),
        end: (reason, whileHeld) => executor.blame(name, reason, GRACE_MS, whileHeld),
      };
    });
}

/** @param disk any folder on the disk */
export async function writtenTo(disk: string, user: DiskUser): Promise<Written> {
  const mounts = readMounts();
  const device = mounts.get(mountOf(files.ownPath(disk) ?? disk, mounts))?.device ?? "";
  const held = (await user.processes()).map((pid) => heldOn(device, pid));
  const places = [...new Set(user.folders.flatMap((folder) => files.ownPath(folder) ?? []))];
  const folders = places.filter((folder) => !places.some((other) => folder.startsWith(`${other}/`)));
  const [own = disk] = folders;
  const cameAt = statSync(own).birthtimeMs;
  const isCounted = ({ path }: OpenFile): boolean => folders.some((folder) => path.startsWith(`${folder}/`));
  const others = held
    .flatMap(({ openFiles }) => openFiles)
    .map((file) => ({ ...file, path: pathOnNode(file.path, user.view) }))
    .filter((file) => file.isDeleted || (file.bornAt > 0 && file.bornAt >= cameAt && !isCounted(file)));
  // Several processes may have the same file open.
  const open = [...new Map(others.map((file) => [file.inode, file])).values()];
  const [most] = open.toSorted((one, other) => other.mib - one.mib);
  // The root of this machine may be an overlay of layers itself. That layer does not belong to the job.
  const { layer: ours } = heldOn(device, process.pid);
  const layers = held.flatMap(({ layer }) => (layer === null || layer === ours ? [] : layer));
  const { mib, count } = await countBelow(statSync(disk).dev, [...folders, ...new Set(layers)]);
  return {
    mib: Math.round(open.reduce((sum, file) => sum + file.mib, mib)),
    files: count + open.length,
    place: most !== undefined && most.mib > mib ? most.path : own,
  };
}

/** The space and files that the folders use on the disk; 0 if they cannot be counted in time. */
async function countBelow(
  device: number,
  folders: readonly string[],
): Promise<{ mib: number; count: number }> {
  const words = ["-c", COUNT, "sh", String(device), ...folders];
  const end = await runCommand("/bin/sh", words, { timeoutMs: COUNTING_MS_MAX });
  const [mib = 0, count = 0] = end.kind === "exited" ? end.stdout.split(" ").map(Number) : [];
  return { mib, count };
}
