import { normalize } from "node:path";
import { isWithin } from "../../../scheduler/launch/layout.ts";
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
  isFullAt(path: string): boolean;
}

interface OpenFile {
  path: string;
  readonly facts: FileFacts | null;
  readonly isData: boolean;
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
  readonly #readTime = new ReadTime();
  #findings: Findings = {};

  /** @param folder the working directory, as requests name it */
  constructor(folder: string, disk: ServedDisk, onFindings: (findings: Findings) => void) {
    this.#prefix = `${folder}/`;
    this.#disk = disk;
    this.#onFindings = onFindings;
  }

  /** Replies have arrived, whose events follow. */
  advance(nowMs: number): void {
    this.#readTime.advance(nowMs);
  }

  /** To be called before the node gets the reply. */
  take(event: FileEvent): void {
    if (event.kind === "renamed") return this.#rename(this.#locate(event.from), this.#locate(event.to));
    if (event.kind === "createFailed") return this.#checkSpace(this.#locate(event.path));
    if (event.kind === "opened") this.#open(event.handle, this.#locate(event.path), event.access);
    const file = this.#byHandle.get(event.handle);
    if (file === undefined) return;
    this.#chargeTime(file);
    if (event.kind === "read") this.#checkRead(file, event.endsAt);
    else if (event.kind === "written") this.#databases.delete(file.path);
    else if (event.kind === "readFailed") this.#add("unreadable", file.path);
    else if (event.kind === "writeFailed") this.#checkSpace(file.path);
    else if (event.kind === "closed") this.#close(event.handle, file);
  }

  get mayHoldLocks(): boolean {
    return this.#mayBeLocked.size > 0;
  }

  /** Compares the files that are open for writing with the first node's locks: lock files each time, and others once. */
  async checkLocks(listLockedInodes: () => Promise<ReadonlySet<string>>): Promise<void> {
    const files = [...this.#mayBeLocked];
    for (const file of files) if (!LOCK_FILE.test(file.path)) this.#mayBeLocked.delete(file);
    const locked = await listLockedInodes();
    for (const { path, facts, isClosed } of files) {
      const isInUse = !isClosed || LOCK_FILE.test(path);
      if (isInUse && facts !== null && locked.has(facts.inode)) this.#add("locked", path);
    }
  }

  /** Null outside the working directory. */
  #locate(requested: string): string | null {
    const path = normalize(requested);
    return path.startsWith(this.#prefix) ? path.slice(this.#prefix.length) : null;
  }

  #open(handle: number, path: string | null, access: Access): void {
    if (path === null) return;
    const facts = this.#disk.look(path);
    const isData = facts?.isUploaded === true && access === "read" && !PROGRAM_FILE.test(path);
    const file: OpenFile = { path, facts, isData, isClosed: false, rival: null };
    for (const other of this.#byPath.get(path) ?? [])
      if (facts && other.facts && facts.inode !== other.facts.inode)
        [file.rival, other.rival] = [other, file];
    this.#byHandle.set(handle, file);
    this.#index(file);
    // A lock that consists in creating its file, as git's do, holds across nodes.
    if (access !== "write") return;
    this.#mayBeLocked.add(file);
    if (LOCK_FILE.test(path)) this.#add("lockFiles", path, REMEMBERED_MAX);
    if (path.endsWith(JOURNAL)) this.#beginTransaction(path.slice(0, -JOURNAL.length));
  }

  #close(handle: number, file: OpenFile): void {
    file.isClosed = true;
    file.rival = null;
    this.#byHandle.delete(handle);
    this.#mayBeLocked.delete(file);
    this.#unindex(file);
    if (file.path.endsWith(JOURNAL)) this.#endTransaction(file.path.slice(0, -JOURNAL.length));
  }

  /** A node that replaces its own open file is safe: libfuse first renames that file (hide_node). */
  #rename(from: string | null, to: string | null): void {
    if (from === null || to === null) return;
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

  #checkRead({ path, facts, rival }: OpenFile, endsAt: number | null): void {
    // At the open it is too early to tell: FUSE closes in the background, so the next open may overtake that.
    if (rival?.isClosed === false) this.#add("replaced", path);
    // read(2) returns the bytes before a bad sector without an error, and sshfs takes that for the end of the file.
    const isCutShort = endsAt !== null && endsAt !== facts?.bytes && endsAt % SECTOR_BYTES === 0;
    if (isCutShort && this.#disk.isUnreadableAt(path, endsAt)) this.#add("unreadable", path);
  }

  #checkSpace(path: string | null): void {
    if (path !== null && this.#disk.isFullAt(path)) this.#add("diskFull", path);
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
