import * as fs from "node:fs";
import { normalize } from "node:path";
import { promisify } from "node:util";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { openUnnoticedSync } from "../../../runtime/open-unnoticed.ts";
import { shareThread } from "../../../runtime/turns.ts";
import { releaseBuffer, takeBuffer } from "../../../transfer/buffers.ts";
import { hasDigest } from "../../../transfer/digest.ts";
import { isWholeBlock, writeAll } from "../../../transfer/direct-io.ts";
import type { FileVersion } from "../../../transfer/file-version.ts";
import { NO_DATA } from "../../../transfer/frames.ts";
import { BLOCK_BYTES, fileTime, pathOnDisk, shownPath, type FileEntry } from "../../../transfer/manifest.ts";
import { runAs } from "../../executor/run-as.ts";
import { findFiles, LOCKED_CONTENTS, type FoundFile } from "./find-files.ts";
import {
  describeDenial,
  UNKNOWN_DIGEST,
  UnreadableResults,
  type Results,
  type WrittenFolder,
} from "./made-results.ts";
import { readManifest, type Manifest } from "./manifest-file.ts";
import { findUploads, type UploadTest } from "./uploaded-files.ts";

const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_WRONLY, S_IROTH, S_IWUSR } = fs.constants;
const PAGE_FILES = 500;
/** Then even an empty page is sent, because a reader takes a long silence for a broken stream. */
const PAGE_MS_MAX = 1_000;
const readInPool = promisify(fs.read);

/** A job's folders on this node, for the transfer process. Paths are as in a manifest. */
export class ResultFolders {
  readonly manifest: Manifest;
  readonly #results: Results;
  readonly #isWithheld: UploadTest;
  /** Null for the daemon's user. */
  readonly #owner: number | null;
  /** Only the folders that are read are looked at, because another may be on a file system that hangs. */
  readonly #resolved = new Map<WrittenFolder, { readonly real: string; readonly uid: number }>();

  constructor(results: Results) {
    const as = runAs(results.user);
    if (as.kind === "refused") throw new Error(as.reason);
    this.#results = results;
    this.#isWithheld = findUploads(results.writtenOnly ? results.folders : []);
    this.#owner = as.kind === "user" ? as.user.uid : null;
    this.manifest = readManifest(results.manifest);
  }

  /** The files as they are on the disk. */
  async *list(folders = this.#results.folders): AsyncGenerator<FoundFile[], undefined> {
    const user = this.#results.isCopy ? undefined : this.#results.user;
    for (const folder of folders.filter(({ path }) => fs.statSync(path, { throwIfNoEntry: false })))
      for await (const files of findFiles(folder, user, { prefix: `${folder.name}/`, encoding: "latin1" }))
        yield files.filter((file) => !this.#isWithheld(file.path, file));
  }

  /** The files of these folders that only the manifest has. Their size is 0, as if damage had cut off all bytes. */
  async *listMissing(): AsyncGenerator<FoundFile[], undefined> {
    const files: FoundFile[] = [];
    let yieldedAtMs = performance.now();
    for (const path of this.manifest.paths()) {
      const entry = this.isMissing(path) ? this.manifest.get(path) : undefined;
      if (entry) files.push({ path, mode: entry.mode, size: 0, changedAtMs: entry.mtimeMs, link: "" });
      if (files.length === PAGE_FILES || performance.now() - yieldedAtMs > PAGE_MS_MAX) {
        yield files.splice(0);
        yieldedAtMs = performance.now();
      }
      await shareThread();
    }
    if (files.length > 0) yield files;
  }

  /** False for a path in none of these folders, or behind one that is locked. */
  isMissing(path: string): boolean {
    const { folder, below } = this.#locate(path);
    if (folder === undefined) return false;
    try {
      fs.lstatSync(pathOnDisk(folder.path, below));
      return false;
    } catch (error) {
      return hasErrorCode(error, "ENOENT");
    }
  }

  /** The job's user may have put links anywhere, so this checks the file that it has opened, not the name. */
  open(path: string): ResultFile {
    const { folder, below } = this.#locate(path);
    if (
      folder === undefined ||
      folder.except?.some((name) => `${below}/`.startsWith(`${name}/`)) ||
      normalize(`/${below}`) !== `/${below}`
    )
      throw new UnreadableResults(`the job has no file ${shownPath(path)}`);
    if (below === LOCKED_CONTENTS && this.isMissing(path))
      throw new UnreadableResults(describeDenial("folder"));
    if (this.#results.isCopy && this.manifest.get(path)?.blocks[0] === UNKNOWN_DIGEST)
      throw new UnreadableResults(describeDenial("file or folder"));
    const { real, uid } = this.#resolve(folder);
    const file = openUnnoticedSync(pathOnDisk(folder.path, below), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const found = fs.fstatSync(file);
    const isOwn = this.#owner === null || found.uid === this.#owner;
    const mayRead = isOwn || (uid === this.#owner && (found.mode & S_IROTH) !== 0);
    const mark = this.#results.writtenOnly ? folder.newerThan : undefined;
    const isWritten =
      mark === undefined ||
      found.ctimeMs > (fs.statSync(mark, { throwIfNoEntry: false })?.mtimeMs ?? Infinity);
    if (
      found.isFile() &&
      mayRead &&
      isWritten &&
      !this.#isWithheld(path, { size: found.size, changedAtMs: found.mtimeMs }) &&
      fs.readlinkSync(`/proc/self/fd/${file}`, "latin1") === `${real}/${below}`
    )
      return new ResultFile(
        file,
        this.manifest.find(path, { size: found.size, changedAtMs: found.mtimeMs }),
        isOwn,
      );
    fs.closeSync(file);
    throw new UnreadableResults(describeDenial(found.isDirectory() ? "folder" : "file"));
  }

  /** Null for a file that is deleted, locked or replaced by a link. */
  openIfThere(path: string): ResultFile | null {
    try {
      return this.open(path);
    } catch (error) {
      if (error instanceof UnreadableResults || hasErrorCode(error, "ENOENT", "ENOTDIR", "ELOOP", "EACCES"))
        return null;
      throw error;
    }
  }

  #locate(path: string) {
    const folder = this.#results.folders.find(({ name }) => path.startsWith(`${name}/`));
    return { folder, below: path.slice((folder?.name.length ?? 0) + 1) };
  }

  #resolve(folder: WrittenFolder) {
    const resolved = this.#resolved.get(folder) ?? {
      real: fs.realpathSync.native(folder.path, "latin1"),
      uid: fs.statSync(folder.path).uid,
    };
    this.#resolved.set(folder, resolved);
    return resolved;
  }
}

class ResultFile implements Disposable {
  /** Undefined if its bytes cannot be checked. */
  readonly entry: FileEntry | undefined;
  readonly #file: number;
  readonly #isOwn: boolean;

  constructor(file: number, entry: FileEntry | undefined, isOwn: boolean) {
    this.#file = file;
    this.entry = entry;
    this.#isOwn = isOwn;
  }

  /** As the file is now. */
  get version(): FileVersion {
    const { size, mtimeMs } = fs.fstatSync(this.#file);
    return { size, changedAtMs: mtimeMs };
  }

  /** Bytes within one block, in a buffer from `takeBuffer`. Null if that block is damaged. */
  async read(offset: number, length = BLOCK_BYTES): Promise<Buffer | null> {
    if (this.entry === undefined) return this.readUnchecked(offset, length);
    const skipped = offset % BLOCK_BYTES;
    const start = offset - skipped;
    const digest = this.entry.blocks[start / BLOCK_BYTES];
    if (digest === undefined) return NO_DATA;
    try {
      const block = await this.readUnchecked(start, this.entry.size - start);
      if (hasDigest(block, digest)) return block.subarray(skipped, skipped + length);
      releaseBuffer(block);
    } catch (error) {
      if (!hasErrorCode(error, "EIO")) throw error;
    }
    return null;
  }

  /** As `readUnchecked`, with zeros for a block that the disk cannot read, if a digest will tell. */
  async salvage(offset: number, length: number): Promise<Buffer> {
    try {
      return await this.readUnchecked(offset, length);
    } catch (error) {
      if (this.entry === undefined || !hasErrorCode(error, "EIO")) throw error;
      return takeBuffer(Math.min(length, BLOCK_BYTES)).fill(0);
    }
  }

  /** At most one block. */
  async readUnchecked(offset: number, length: number): Promise<Buffer> {
    const buffer = takeBuffer(Math.min(length, BLOCK_BYTES));
    const bytes = isWholeBlock(buffer)
      ? (await readInPool(this.#file, buffer, 0, buffer.length, offset)).bytesRead
      : fs.readSync(this.#file, buffer, 0, buffer.length, offset);
    return buffer.subarray(0, bytes);
  }

  /** Writes a block only if it has the manifest's digest, and returns whether it did. The file keeps its time and mode. */
  repair(offset: number, block: Buffer): boolean {
    const digest = this.entry?.blocks[offset / BLOCK_BYTES];
    if (!this.#isOwn || digest === undefined || !hasDigest(block, digest)) return false;
    const { mode, atimeMs, mtimeMs } = fs.fstatSync(this.#file);
    using undo = new DisposableStack();
    undo.defer(() => fs.fsyncSync(this.#file));
    fs.fchmodSync(this.#file, mode | S_IWUSR);
    undo.defer(() => fs.fchmodSync(this.#file, mode));
    undo.defer(() => fs.futimesSync(this.#file, fileTime(atimeMs), fileTime(mtimeMs)));
    writeAll(undo.adopt(fs.openSync(`/proc/self/fd/${this.#file}`, O_WRONLY), fs.closeSync), block, offset);
    return true;
  }

  [Symbol.dispose](): void {
    fs.closeSync(this.#file);
  }
}
