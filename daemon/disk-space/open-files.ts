import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";

/** A file that a process has open for writing. */
export interface OpenFile {
  readonly inode: number;
  /** The path as the process sees it. */
  readonly path: string;
  /** Whether the file has no name any more. It still uses its space until it is closed. */
  readonly isDeleted: boolean;
  readonly mib: number;
  /** When the file was created (Unix ms); 0 if the file system does not say. */
  readonly bornAt: number;
}

/** The data of a process on a disk. */
export interface Held {
  readonly openFiles: readonly OpenFile[];
  /**
   * The folder on this machine with the files that the process's container writes outside its mounts; null without a
   * container.
   */
  readonly layer: string | null;
}

/**
 * Finds what a process has on a disk; nothing if the process has ended. It looks at no file on any other disk, because
 * that disk may hang.
 *
 * @param device `major:minor` of the disk
 */
export function heldOn(device: string, pid: number): Held {
  try {
    const { ids, layer } = parseMounts(readFileSync(`/proc/${pid}/mountinfo`, "utf8"), device);
    return { openFiles: readdirSync(`/proc/${pid}/fd`).flatMap((fd) => openFile(pid, fd, ids) ?? []), layer };
  } catch {
    return { openFiles: [], layer: null };
  }
}

/**
 * Reads proc_pid_mountinfo(5): field 1 is the id of a mount, field 3 its device and field 5 its folder. After the
 * single hyphen follow type, source and options. Returns the ids of the mounts of this device.
 */
export function parseMounts(
  text: string,
  device: string,
): { ids: ReadonlySet<string>; layer: string | null } {
  const mounts = text.split("\n").map((line) => line.split(" "));
  const root = mounts.findLast(([, , , , folder]) => folder === "/") ?? [];
  const [type, , options = ""] = root.slice(root.indexOf("-") + 1);
  const [, layer = null] = (type === "overlay" && /(?:^|,)upperdir=([^,]+)/.exec(options)) || [];
  return { ids: new Set(mounts.filter(([, , on]) => on === device).map(([id = ""]) => id)), layer };
}

/** Null if the file is not on these mounts, is open only for reading, or has just been closed. */
function openFile(pid: number, fd: string, mounts: ReadonlySet<string>): OpenFile | null {
  try {
    const info = readFileSync(`/proc/${pid}/fdinfo/${fd}`, "latin1");
    const [, mount = ""] = /^mnt_id:\s*(\d+)$/m.exec(info) ?? [];
    // The last octal digit is 1 for O_WRONLY and 2 for O_RDWR, see open(2).
    if (!mounts.has(mount) || !/^flags:\s*\d*[12]$/m.test(info)) return null;
    const path = `/proc/${pid}/fd/${fd}`;
    const { ino, blocks, nlink, birthtimeMs } = statSync(path);
    const size = { inode: ino, mib: blocks / 2_048, bornAt: birthtimeMs };
    return { ...size, path: readlinkSync(path), isDeleted: nlink === 0 };
  } catch {
    return null;
  }
}
