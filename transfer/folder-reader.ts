import * as fs from "node:fs";
import { shareThread } from "../runtime/turns.ts";
import { BlockCutter, SHARED_BYTES_MAX, startsBlock, type Block, type FileContent } from "./block-cutter.ts";
import type { DigestCache, FileStatus } from "./digest-cache.ts";
import type { HashName } from "./digest.ts";
import { parentPath, storedPath, type Entry } from "./manifest.ts";

/** The real time of a folder changes with each ignored file in it. */
const FOLDER = { kind: "folder", mode: 0o755, mtimeMs: Date.UTC(2000, 0) } as const;

/** A file, link or folder to upload. Its parents need not be listed. */
export interface TreeFile {
  readonly type: "file" | "symlink" | "directory";
  /** Relative to the uploaded folder. */
  readonly path: string;
  /** Of a link. */
  readonly target?: string;
}

/** One large file, or the small ones that share a block. */
export type FileGroup = readonly FileStatus[];

/** Makes the entries and blocks of a folder. Each of its groups is either read, or added with the digests that it had before. */
export class FolderReader {
  readonly entries: Entry[] = [];
  readonly #folder: string;
  readonly #hash: HashName;
  readonly #cache: DigestCache;

  constructor(folder: string, hash: HashName, cache: DigestCache) {
    this.#folder = folder;
    this.#hash = hash;
    this.#cache = cache;
  }

  /** Opens no file. Adds the entries of links and folders. */
  async *groups(files: readonly TreeFile[]): AsyncGenerator<FileGroup, void> {
    const folders = new Set([""]);
    let shared = { files: [] as FileStatus[], bytes: 0 };
    for (const { type, path: name, target = "" } of files) {
      const path = storedPath(name);
      for (let up = type === "directory" ? path : parentPath(path); !folders.has(up); up = parentPath(up)) {
        folders.add(up);
        this.entries.push({ path: up, ...FOLDER });
      }
      if (type === "symlink") this.entries.push({ path, kind: "link", target: storedPath(target) });
      if (type !== "file") continue;
      await shareThread();
      const file = this.#stat(name);
      if (file.size > SHARED_BYTES_MAX) {
        yield [file];
        continue;
      }
      if (startsBlock(path, file.size, shared.bytes)) {
        yield shared.files;
        shared = { files: [], bytes: 0 };
      }
      shared.files.push(file);
      shared.bytes += file.size;
    }
    yield shared.files;
  }

  /** Returns the bytes of its files. */
  addUnchanged(group: FileGroup, blocks: readonly string[]): number {
    let offset = 0;
    for (const file of group) {
      const { size } = file;
      if (size > SHARED_BYTES_MAX) this.#add(file, { size, blocks });
      else this.#add(file, size === 0 ? { size, blocks: [] } : { size, blocks, offset });
      offset += size;
    }
    return offset;
  }

  /** @param signal ends the reading before the next file */
  async *read(group: FileGroup, signal: AbortSignal): AsyncGenerator<Block, void> {
    const files: FileStatus[] = [];
    const digests: string[] = [];
    for await (const block of this.#cut(group, files, signal)) {
      digests.push(block.digest);
      yield block;
    }
    this.#cache.add(files, digests);
  }

  /** @param found gets the files as they are when they are opened, because one may have been saved again */
  async *#cut(group: FileGroup, found: FileStatus[], signal: AbortSignal): AsyncGenerator<Block, void> {
    const cutter = new BlockCutter(this.#hash);
    for (const { name } of group) {
      await shareThread();
      signal.throwIfAborted();
      let opened: number | undefined;
      try {
        opened = fs.openSync(`${this.#folder}/${name}`, "r");
        const file = statusOf(name, fs.fstatSync(opened));
        this.#cache.noteReading(file);
        const content = yield* cutter.add(storedPath(name), opened, file.size);
        if (!(await this.#isUnchanged(opened, file, content)))
          throw new Error("it changed during the upload");
        this.#add(file, content);
        found.push(file);
      } catch (error) {
        throw unreadable(name, error);
      } finally {
        if (opened !== undefined) fs.closeSync(opened);
      }
    }
    yield* cutter.flush();
  }

  /** A file may grow, as a log does. It is read as far as it went when it was opened. */
  async #isUnchanged(
    opened: number,
    { name, size, mtimeMs }: FileStatus,
    content: FileContent,
  ): Promise<boolean> {
    const now = fs.fstatSync(opened);
    if (content.size < size) return false;
    if (now.size <= size) return now.mtimeMs === mtimeMs;
    let index = 0;
    for (const { digest } of new BlockCutter(this.#hash).add(name, opened, size)) {
      if (digest !== content.blocks[index++]) return false;
      await shareThread();
    }
    return true;
  }

  #stat(name: string): FileStatus {
    try {
      return statusOf(name, fs.statSync(`${this.#folder}/${name}`));
    } catch (error) {
      throw unreadable(name, error);
    }
  }

  #add({ name, mode, mtimeMs }: FileStatus, content: FileContent): void {
    this.entries.push({ path: storedPath(name), kind: "file", mode: mode & 0o777, mtimeMs, ...content });
  }
}

function statusOf(name: string, { size, dev, ino, uid, mode, mtimeMs, ctimeMs }: fs.Stats): FileStatus {
  return { name, size, dev, ino, uid, mode, mtimeMs, ctimeMs };
}

function unreadable(name: string, error: unknown): Error {
  return Object.assign(new Error(`${name} cannot be read: ${(error as Error).message}`), {
    name: "UnreadableFile",
  });
}
