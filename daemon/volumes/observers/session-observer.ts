import { normalize } from "node:path";
import { isWithin } from "../../../launch/layout.ts";
import type { Access, FileEvent } from "./file-events.ts";
import type { Findings } from "./findings.ts";
import { ReadTime } from "./read-time.ts";

/** Locks never reach sftp-server, so names stand for them. SQLite locks `-shm` in WAL mode (sqlite.org/tempfiles.html). */
const LOCK_FILE = /(?:^|[/._-])(?:lock|lck|lockfile)$|-shm$/i;
/** SQLite's other modes have this file open during each transaction that writes. */
const JOURNAL = "-journal";
/** `--data` is no cure for slow imports. */
const PROGRAM_FILE = /\.(?:pyc?|so[.\d]*)$|\/site-packages\//;
const SECTOR_BYTES = 512;
const FOUND_MAX = 4;
const REMEMBERED_MAX = 128;
/** A reader that polls a file has it open for less, and gets one whole version. */
export const HELD_MS_MIN = 1_000;
/** Nodes that prepare their data one after the other also pass a lock on, but only a few times. */
const LOCK_TURNS_MIN = 5;

export type LockedInodes = Readonly<Record<"read" | "write", ReadonlySet<string>>>;

export interface FileFacts {
  /** With its device. */
  readonly inode: string;
  readonly bytes: number;
  readonly writtenAtNs: bigint;
  /** It is as it was uploaded. */
  readonly isUploaded: boolean;
}

/** The working directory on the first node. */
export interface ServedDisk {
  /** Null if no regular file is known to be there. */
  look(path: string): FileFacts | null;
  isUnreadableAt(path: string, offset: number): boolean;
  /** Whether an I/O error is why the listing of a folder had only so many entries. */
  isUnlistable(path: string, entries: number): boolean;
  isFullAt(path: string): boolean;
}

interface OpenFile {
  path: string;
  readonly facts: FileFacts | null;
  readonly isData: boolean;
  readonly isLockFile: boolean;
  readonly openedAtMs: number;
  isWritten: boolean;
  /** The node has taken the size of a newer version for this one's. */
  hasWrongSize: boolean;
  isClosed: boolean;
  /** Another version that was open under the same path. libfuse knows files by path, so the two share their cached pages. */
  rival: { readonly isClosed: boolean } | null;
}

/** Finds what goes wrong in one node's use of a working directory. Its memory grows only with the open files. */
export class SessionObserver {
  readonly #prefix: string;
  readonly #disk: ServedDisk;
  readonly #onFindings: (findings: Findings) => void;
  readonly #byHandle = new Map<number, OpenFile>();
  readonly #byPath = new Map<string, Set<OpenFile>>();
  readonly #mayBeLocked = new Set<OpenFile>();
  /** How this node's last transaction left each database. */
  readonly #databases = new Map<string, FileFacts | null>();
  /** When each closed lock file was last written, and how often another node has done that since a use by this one. */
  readonly #lockFiles = new Map<string, { leftAtNs: bigint | null; turns: number }>();
  readonly #listings = new Map<number, { readonly path: string; entries: number }>();
  readonly #readTime = new ReadTime();
  #nowMs = 0;
  #findings: Findings = {};

  /** @param folder the working directory, as requests name it */
  constructor(folder: string, disk: ServedDisk, onFindings: (findings: Findings) => void) {
    this.#prefix = `${folder}/`;
    this.#disk = disk;
    this.#onFindings = onFindings;
  }

  /** Replies have arrived, whose events follow. */
  advance(nowMs: number): void {
    this.#nowMs = nowMs;
    this.#readTime.advance(nowMs);
  }

  /** To be called before the node gets the reply. */
  take(event: FileEvent): void {
    if (event.kind === "renamed") return this.#rename(this.#locate(event.from), this.#locate(event.to));
    if (event.kind === "listed") return this.#list(event.handle, event.entries);
    if (event.kind === "closed") this.#listings.delete(event.handle);
    if ("path" in event) this.#takeByPath(event);
    if ("handle" in event) this.#takeByHandle(event);
  }

  #takeByPath(event: Extract<FileEvent, { path: string }>): void {
    const path = this.#locate(event.path);
    if (path === null) return;
    if (event.kind === "opened") this.#open(event.handle, path, event.access);
    else if (event.kind === "folderOpened") this.#listings.set(event.handle, { path, entries: 0 });
    else if (event.kind === "lookedUp") this.#lookUp(path, event.isAlone);
    else if (event.kind === "touched") this.#touch(path);
    else if (this.#disk.isUnreadableAt(path, 0)) this.#add("unreadable", path);
    else if (event.kind === "createFailed") this.#checkSpace(path);
  }

  #takeByHandle(event: Extract<FileEvent, { handle: number }>): void {
    const file = this.#byHandle.get(event.handle);
    if (file === undefined) return;
    this.#chargeTime(file);
    if (event.kind === "read") this.#checkRead(file, event.endsAt);
    else if (event.kind === "written") this.#write(file);
    else if (event.kind === "readFailed") this.#add("unreadable", file.path);
    else if (event.kind === "writeFailed") this.#checkSpace(file.path);
    else if (event.kind === "closed") this.#close(event.handle, file);
  }

  get mayHoldLocks(): boolean {
    return this.#mayBeLocked.size > 0;
  }

  /** Compares open files with the first node's locks: lock files each time, others when opened to write and first written. */
  async checkLocks(listLockedInodes: () => Promise<LockedInodes>): Promise<void> {
    const files = [...this.#mayBeLocked];
    for (const file of files) if (!LOCK_FILE.test(file.path)) this.#mayBeLocked.delete(file);
    const locked = await listLockedInodes();
    for (const { path, facts, isClosed, isLockFile, isWritten } of files) {
      if (facts === null || (isClosed && !isLockFile)) continue;
      // SQLite opens a database for writing even if it only reads.
      const isInConflict = locked.write.has(facts.inode) || (isWritten && locked.read.has(facts.inode));
      if (isInConflict) this.#add("locked", path);
    }
  }

  /** Null outside the working directory. */
  #locate(requested: string): string | null {
    const path = normalize(`${requested}/`);
    return path.startsWith(this.#prefix) ? path.slice(this.#prefix.length, -1) || "." : null;
  }

  /** sftp-server takes an error of readdir for the end, and skips an entry whose lstat fails (process_readdir). */
  #list(handle: number, entries: number): void {
    const listing = this.#listings.get(handle);
    if (listing === undefined) return;
    listing.entries += entries;
    if (entries > 0) return;
    this.#listings.delete(handle);
    if (this.#disk.isUnlistable(listing.path, listing.entries)) this.#add("unreadable", listing.path);
  }

  /** Each open begins with this, and fstat arrives as this too. */
  #lookUp(path: string, isAlone: boolean): void {
    this.#readTime.lookedUp(path);
    const files = this.#byPath.get(path);
    if (files !== undefined) this.#checkSizes(path, files);
    else if (isAlone) this.#checkLockTurn(path);
  }

  #checkSizes(path: string, files: ReadonlySet<OpenFile>): void {
    const held = [...files].filter(({ openedAtMs }) => this.#nowMs - openedAtMs >= HELD_MS_MIN);
    const found = held.length > 0 ? this.#disk.look(path) : null;
    if (found === null) return;
    for (const file of held)
      if (file.facts && file.facts.inode !== found.inode && file.facts.bytes !== found.bytes)
        file.hasWrongSize = true;
  }

  /** A short lock is not seen, but truncating its file sets the mtime. The ctime would also change with a new hard link. */
  #checkLockTurn(path: string): void {
    const lock = this.#lockFiles.get(path);
    if (lock === undefined || lock.leftAtNs === null) return;
    const found = this.#disk.look(path);
    if (found === null || found.writtenAtNs === lock.leftAtNs) return;
    lock.leftAtNs = null;
    lock.turns += 1;
    if (lock.turns >= LOCK_TURNS_MIN) this.#add("locked", path);
  }

  #leaveLockFile(path: string): void {
    const lock = this.#lockFiles.get(path) ?? { leftAtNs: null, turns: 0 };
    lock.leftAtNs = this.#disk.look(path)?.writtenAtNs ?? null;
    if (this.#lockFiles.size < REMEMBERED_MAX) this.#lockFiles.set(path, lock);
  }

  /** This node may have changed the mtime. */
  #touch(path: string): void {
    const lock = this.#lockFiles.get(path);
    if (lock !== undefined) lock.leftAtNs = null;
  }

  #write(file: OpenFile): void {
    this.#databases.delete(file.path);
    if (!file.isWritten) this.#mayBeLocked.add(file);
    file.isWritten = true;
  }

  #open(handle: number, path: string, access: Access): void {
    this.#readTime.opened(path);
    this.#touch(path);
    const facts = this.#disk.look(path);
    const isData = facts?.isUploaded === true && access === "read" && !PROGRAM_FILE.test(path);
    const isLockFile = access === "write" && LOCK_FILE.test(path);
    const file: OpenFile = {
      path,
      facts,
      isData,
      isLockFile,
      openedAtMs: this.#nowMs,
      isWritten: false,
      hasWrongSize: false,
      isClosed: false,
      rival: null,
    };
    for (const other of this.#byPath.get(path) ?? [])
      if (facts && other.facts && facts.inode !== other.facts.inode)
        [file.rival, other.rival] = [other, file];
    this.#byHandle.set(handle, file);
    this.#index(file);
    // FUSE does not pass on that flock(1) would create the file, if it exists.
    if (access === "read" && LOCK_FILE.test(path)) this.#mayBeLocked.add(file);
    // A lock that consists in creating its file, as git's do, holds across nodes.
    if (access !== "write") return;
    this.#mayBeLocked.add(file);
    if (isLockFile) this.#add("lockFiles", path, REMEMBERED_MAX);
    if (path.endsWith(JOURNAL)) this.#beginTransaction(path.slice(0, -JOURNAL.length));
  }

  #close(handle: number, file: OpenFile): void {
    file.isClosed = true;
    file.rival = null;
    this.#byHandle.delete(handle);
    this.#mayBeLocked.delete(file);
    this.#unindex(file);
    if (file.isLockFile) this.#leaveLockFile(file.path);
    if (file.path.endsWith(JOURNAL)) this.#endTransaction(file.path.slice(0, -JOURNAL.length));
  }

  /** A node that replaces its own open file is safe: libfuse first renames that file (hide_node). */
  #rename(from: string | null, to: string | null): void {
    if (from === null || to === null) return;
    this.#touch(to);
    for (const file of this.#byHandle.values()) {
      if (!isWithin(file.path, from)) continue;
      this.#unindex(file);
      file.path = to + file.path.slice(from.length);
      this.#index(file);
    }
  }

  #index(file: OpenFile): void {
    const files = this.#byPath.get(file.path) ?? new Set();
    this.#byPath.set(file.path, files.add(file));
  }

  #unindex(file: OpenFile): void {
    const files = this.#byPath.get(file.path);
    files?.delete(file);
    if (files?.size === 0) this.#byPath.delete(file.path);
  }

  #checkRead({ path, facts, rival, hasWrongSize }: OpenFile, endsAt: number | null): void {
    // At the open it is too early to tell: FUSE closes in the background, so the next open may overtake that.
    if (rival?.isClosed === false || hasWrongSize) this.#add("replaced", path);
    // read(2) returns the bytes before a bad sector without an error, and sshfs takes that for the end of the file.
    const isCutShort = endsAt !== null && endsAt !== facts?.bytes && endsAt % SECTOR_BYTES === 0;
    if (isCutShort && this.#disk.isUnreadableAt(path, endsAt)) this.#add("unreadable", path);
  }

  #checkSpace(path: string): void {
    if (this.#disk.isFullAt(path)) this.#add("diskFull", path);
  }

  /** SQLite's locks are too short to be seen. But a write between two transactions of this node is another node's. */
  #beginTransaction(database: string): void {
    const left = this.#databases.get(database);
    const found = this.#disk.look(database);
    this.#databases.delete(database);
    // An empty one has just been made anew.
    if (
      left &&
      found &&
      found.bytes > 0 &&
      found.inode === left.inode &&
      found.writtenAtNs !== left.writtenAtNs
    )
      this.#add("locked", database);
  }

  #endTransaction(database: string): void {
    if (this.#databases.size < REMEMBERED_MAX) this.#databases.set(database, this.#disk.look(database));
  }

  #chargeTime({ path, isData }: OpenFile): void {
    if (!isData) return this.#readTime.discard();
    const slowReads = this.#readTime.charge(path);
    if (slowReads !== null) this.#update({ slowReads });
  }

  #add(kind: keyof Findings, path: string, countMax = FOUND_MAX): void {
    const paths = this.#findings[kind] ?? [];
    if (paths.length < countMax && !paths.includes(path)) this.#update({ [kind]: [...paths, path] });
  }

  #update(change: Findings): void {
    this.#findings = { ...this.#findings, ...change };
    this.#onFindings(this.#findings);
  }
}
