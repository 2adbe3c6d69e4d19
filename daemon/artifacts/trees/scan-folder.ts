import {
  closeSync,
  constants,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  type PathLike,
  type Stats,
} from "node:fs";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { pathOnDisk, TREE_FILES_MAX, type Entry } from "../../../transfer/manifest.ts";

/** An entry of a folder, as lstat(2) gives it. */
export interface Scanned {
  /** As in a manifest. */
  readonly path: string;
  readonly kind: Entry["kind"];
  /** Without the setuid, setgid and sticky bits. */
  readonly mode: number;
  readonly size: number;
  readonly ino: number;
  readonly nlink: number;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  readonly atimeMs: number;
  /** 0 on a file system that does not record it. */
  readonly birthtimeMs: number;
  /** Of a link; else empty. */
  readonly target: string;
}

/** Takes a path as in a manifest, with a slash at the end for a folder. */
export type Exclusion = (path: string) => boolean;

/** By path; parents come before their children. */
export type Listing = ReadonlyMap<string, Scanned>;

/**
 * Lists all that is below a folder, which may change meanwhile. Follows no link, enters no other file system, and leaves out
 * devices, pipes and sockets.
 *
 * @param before an earlier listing, whose unchanged entries take no further memory
 * @param onUnreadable if given, an entry that this process may not read is left out, and named here
 */
export function scanFolder(
  folder: string,
  isExcluded?: Exclusion,
  before?: Listing,
  onUnreadable?: (path: string) => void,
): Listing {
  const listing = new Map<string, Scanned>();
  const top = lstatSync(folder, { throwIfNoEntry: false });
  const waiting = top?.isDirectory() === true ? [""] : [];
  let files = 0;
  for (const parent of waiting)
    for (const name of unlessGone(() => readdirSync(pathOnDisk(folder, parent), "latin1")) ?? []) {
      // A sum of strings would keep its two halves in memory.
      const path = [parent, name].join("");
      const onDisk = pathOnDisk(folder, path);
      const found = unlessGone(() => lstatSync(onDisk));
      if (found === null || isExcluded?.(found.isDirectory() ? `${path}/` : path)) continue;
      const target = found.isSymbolicLink() ? unlessGone(() => readlinkSync(onDisk, "latin1")) : "";
      const kind = found.isFile() ? "file" : found.isDirectory() ? "folder" : target ? "link" : null;
      if (kind === null || target === null || (kind === "folder" && found.dev !== top?.dev)) continue;
      if (onUnreadable !== undefined && kind !== "link" && !isReadable(onDisk, found)) {
        onUnreadable(path);
        continue;
      }
      if (kind === "folder") waiting.push(`${path}/`);
      else files += 1;
      if (Math.max(files, waiting.length) > TREE_FILES_MAX)
        throw new Error(`the folder has more than ${TREE_FILES_MAX} files: keep fewer files in it`);
      const { ino, nlink, mtimeMs, atimeMs, ctimeMs, birthtimeMs } = found;
      const [mode, size] = [found.mode & 0o777, kind === "file" ? found.size : 0];
      const old = before?.get(path);
      if (
        old?.ino === ino &&
        old.nlink === nlink &&
        old.ctimeMs === ctimeMs &&
        old.mtimeMs === mtimeMs &&
        old.atimeMs === atimeMs &&
        old.size === size &&
        old.mode === mode &&
        old.target === target &&
        old.kind === kind
      )
        listing.set(old.path, old);
      else
        listing.set(path, {
          path,
          kind,
          mode,
          size,
          ino,
          nlink,
          mtimeMs,
          atimeMs,
          ctimeMs,
          birthtimeMs,
          target,
        });
    }
  return listing;
}

/** access(2) would answer for the real user, and a worker only acts as the job's. */
function isReadable(path: PathLike, { uid, mode }: Stats): boolean {
  if (uid === process.geteuid?.() && (mode & constants.S_IRUSR) !== 0) return true;
  try {
    unlessGone(() =>
      closeSync(openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)),
    );
    return true;
  } catch (error) {
    if (hasErrorCode(error, "EACCES")) return false;
    throw error;
  }
}

/** Differs whenever the entry itself has changed. A folder does not change with its children. */
export function signature({ kind, mode, size, ino, ctimeMs }: Scanned): string {
  return kind === "folder" ? `${ino} ${mode}` : `${ino} ${size} ${ctimeMs}`;
}

/** Null if the entry has been deleted, or replaced by one of another kind. */
export function unlessGone<T>(look: () => T): T | null {
  try {
    return look();
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ENOTDIR", "EINVAL", "ELOOP")) return null;
    throw error;
  }
}
