import { lstatSync, readFileSync, readlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

/** The kernel has the same limit, see path_resolution(7). */
const LINKS_MAX = 40;
/** These file systems are in this machine's memory, so no other machine can make them hang. */
const MEMORY_TYPES: ReadonlySet<string> = new Set(["tmpfs", "devtmpfs", "proc", "sysfs"]);

export interface Mount {
  /** The mount's id. A new mount on the same folder has another id. */
  readonly id: string;
  /** `major:minor` */
  readonly device: string;
  readonly isInMemory: boolean;
}

/** The mounts of this process by their folders. If two are on one folder, it is the upper one, which is visible. */
export type Mounts = ReadonlyMap<string, Mount>;

export interface MountLocation {
  /** The folder where the file system is mounted. */
  readonly mount: string;
  /** The path with its links resolved, as far as they are known. */
  readonly path: string;
}

let parsed: { readonly text: string; readonly mounts: Mounts } | undefined;

/**
 * Reads the mounts from the kernel. This asks no file system, so it cannot hang. Returns the same object until they
 * change. Each call asks the kernel, because a stale table would lead the daemon into a new mount that may hang.
 */
export function readMounts(): Mounts {
  const text = readFileSync("/proc/self/mountinfo", "utf8");
  if (parsed?.text !== text) parsed = { text, mounts: parseMounts(text) };
  return parsed.mounts;
}

/**
 * @param text in the format of proc_pid_mountinfo(5): the fields 1, 3 and 5 are id, device and folder; the type follows
 * a single hyphen
 */
export function parseMounts(text: string): Mounts {
  const mounts = new Map<string, Mount>();
  for (const line of text.split("\n")) {
    const [fields = "", source = ""] = line.split(" - ", 2);
    const [id = "", , device = "", , folder] = fields.split(" ");
    if (folder === undefined) continue;
    const path = folder.replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
      String.fromCodePoint(Number.parseInt(octal, 8)),
    );
    mounts.set(path, { id, device, isInMemory: MEMORY_TYPES.has(source.split(" ")[0] ?? "") });
  }
  return mounts;
}

/** The mount of a path whose links are resolved. */
export function mountOf(path: string, mounts: Mounts): string {
  for (let folder = resolve(path); folder !== "/"; folder = dirname(folder))
    if (mounts.has(folder)) return folder;
  return "/";
}

/**
 * Follows the links of a path. It asks only file systems that are `trusted`, and stops at the first other one. A
 * process that may block on that file system must follow the rest.
 */
export function findMountLocation(
  path: string,
  mounts: Mounts,
  trusted: (mount: string) => boolean,
): MountLocation {
  let way = resolve(path);
  for (let links = 0; links <= LINKS_MAX; links++) {
    const step = followTo(way, mounts, trusted);
    if (typeof step !== "string") return step;
    way = step;
  }
  throw Object.assign(new Error(`ELOOP: too many symbolic links, '${path}'`), { code: "ELOOP" });
}

/** The path after its first link is followed, or the path's place if it has no link. */
function followTo(path: string, mounts: Mounts, trusted: (mount: string) => boolean): string | MountLocation {
  const mount = mountOf(path, mounts);
  if (!trusted(mount)) return { mount, path };
  let folder = mount;
  const names = path
    .slice(folder.length)
    .split("/")
    .filter((name) => name !== "");
  for (const [nth, name] of names.entries()) {
    const entry = join(folder, name);
    const isLink = looksLikeLink(entry);
    if (isLink === null) break;
    if (isLink) return resolve(folder, readlinkSync(entry), ...names.slice(nth + 1));
    folder = entry;
  }
  return { mount, path };
}

/** Null if the entry cannot be read. The later use of the path then reports the reason. */
function looksLikeLink(path: string): boolean | null {
  try {
    return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ?? null;
  } catch {
    return null;
  }
}
