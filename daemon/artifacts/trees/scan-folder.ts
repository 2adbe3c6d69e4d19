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

const KINDS: Readonly<Record<number, Scanned["kind"]>> = {
  [constants.S_IFREG]: "file",
  [constants.S_IFDIR]: "folder",
  [constants.S_IFLNK]: "link",
};

/**
 * Lists all that is below a folder, which may change meanwhile. Follows no link, enters no other file system, and leaves out
 * devices, pipes and sockets.
 *
 * @param before an earlier listing with the same exclusions. Its unchanged entries are taken over as the same objects, and it is returned itself if
 *   nothing has changed.
 * @param onUnreadable if given, an entry that this process may not read is left out, and named here
 */
export function scanFolder(
  folder: string,
  isExcluded?: Exclusion,
  before: Listing = new Map(),
  onUnreadable?: (path: string) => void,
): Listing {
  const top = lstatSync(folder, { throwIfNoEntry: false });
  // Node has no fstatat(2), and the kernel would otherwise resolve the folder's own path for each file.
  using entered = top?.isDirectory() === true ? unlessGone(() => enter(folder)) : null;
  const waiting = entered === null ? [] : [""];
  /** Null while all entries have been as expected. */
  let listing: Map<string, Scanned> | null = null;
  const user = process.geteuid?.();
  const inOrder = before.values();
  let [files, count, expected] = [0, 0, inOrder.next().value];
  for (const parent of waiting)
    for (const name of unlessGone(() => readdirSync(pathOnDisk(".", parent), "latin1")) ?? []) {
      // Most entries come in the order of the last listing, which spares a new string and its hash.
      const isExpected = expected !== undefined && isPath(expected.path, parent, name);
      // A sum of strings would keep its two halves in memory.
      const old = isExpected ? expected : before.get([parent, name].join(""));
      const path = old?.path ?? [parent, name].join("");
      const onDisk = pathOnDisk(".", path);
      const found = unlessGone(() => lstatSync(onDisk));
      if (found === null) continue;
      const kind = KINDS[found.mode & constants.S_IFMT];
      if (kind === undefined || (kind === "folder" && found.dev !== top?.dev)) continue;
      if (old?.kind !== kind && isExcluded?.(kind === "folder" ? `${path}/` : path)) continue;
      const target = kind === "link" ? unlessGone(() => readlinkSync(onDisk, "latin1")) : "";
      if (target === null) continue;
      if (onUnreadable !== undefined && kind !== "link" && !isReadable(onDisk, found, user)) {
        onUnreadable(path);
        continue;
      }
      if (kind === "folder") waiting.push(`${path}/`);
      else files += 1;
      if (Math.max(files, waiting.length) > TREE_FILES_MAX)
        throw new RangeError(`the folder has more than ${TREE_FILES_MAX} files: keep fewer files in it`);
      const entry = toEntry(path, kind, target, found, old);
      if (entry !== expected) listing ??= copyFirst(before, count);
      listing?.set(path, entry);
      count += 1;
      // The entries that lay in between have gone.
      if (old !== undefined)
        while (expected !== undefined && expected !== old) expected = inOrder.next().value;
      if (old !== undefined) expected = inOrder.next().value;
    }
  return listing ?? (count === before.size ? before : copyFirst(before, count));
}

function copyFirst(listing: Listing, count: number): Map<string, Scanned> {
  const copy = new Map<string, Scanned>();
  for (const entry of listing.values().take(count)) copy.set(entry.path, entry);
  return copy;
}

function enter(folder: string): Disposable {
  const before = process.cwd();
  process.chdir(folder);
  return { [Symbol.dispose]: () => process.chdir(before) };
}

function isPath(path: string, parent: string, name: string): boolean {
  return path.length === parent.length + name.length && path.endsWith(name) && path.startsWith(parent);
}

/** Returns `old` if that is still true. */
function toEntry(path: string, kind: Scanned["kind"], target: string, found: Stats, old?: Scanned): Scanned {
  const { ino, nlink, mtimeMs, atimeMs, ctimeMs, birthtimeMs } = found;
  const [mode, size] = [found.mode & 0o777, kind === "file" ? found.size : 0];
  const isSame =
    old?.ino === ino &&
    old.nlink === nlink &&
    old.ctimeMs === ctimeMs &&
    old.mtimeMs === mtimeMs &&
    old.atimeMs === atimeMs &&
    old.size === size &&
    old.mode === mode &&
    old.target === target &&
    old.kind === kind;
  return isSame
    ? old
    : { path, kind, mode, size, ino, nlink, mtimeMs, atimeMs, ctimeMs, birthtimeMs, target };
}

/** access(2) would answer for the real user, and a worker only acts as the job's. */
function isReadable(path: PathLike, { uid, mode }: Stats, user: number | undefined): boolean {
  if (uid === user && (mode & constants.S_IRUSR) !== 0) return true;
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
