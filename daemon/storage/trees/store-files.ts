import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";
import { BLOCK_BYTES, byPath, pathOnDisk, shownPath, type FileEntry } from "./manifest.ts";
import { unlessGone, type Scanned } from "./scan-folder.ts";

/** Smaller files share blocks, so that a million of them need not be a million blocks. */
const SHARED_BYTES_MAX = 256 * 1024;
/** Half of the lowest usual hard limit, to which Node raises its soft one. */
const OPEN_FILES_MAX = 2_048;

export class FileChanged extends Error {
  override readonly name = "FileChanged";

  constructor(path: string) {
    super(
      `${shownPath(path)} was rewritten or deleted before it was copied: save less often, or under a new name`,
    );
  }
}

export interface StoreOptions {
  /** Keeps a block and returns its digest. The bytes are valid only during the call. */
  readonly write: (block: Buffer) => string;
  /** Such a file may change meanwhile. It is stored up to its scanned length, or left out if it has gone. */
  readonly mayChange: (path: string) => boolean;
}

/** Opens a file without following a link or waiting for a pipe that has taken its place. Null if it has gone. */
export function openScanned(folder: string, path: string): number | null {
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  return unlessGone(() => openSync(pathOnDisk(folder, path), flags));
}

/**
 * Cuts files into blocks, as they were when they were scanned. The largest are opened at once, so renaming or deleting them
 * meanwhile does no harm. Nothing protects against a rewrite in place.
 *
 * @throws FileChanged
 */
export function storeFiles(folder: string, files: readonly Scanned[], options: StoreOptions): FileEntry[] {
  const opened = new Map<Scanned, number | null>();
  const writer = new BlockWriter(options.write);
  const store = (scanned: Scanned): FileEntry[] => {
    const { path, mode, mtimeMs } = scanned;
    const file = opened.get(scanned) ?? openScanned(folder, path);
    opened.delete(scanned);
    try {
      const content = file === null ? null : writer.add(file, scanned.size);
      if (!options.mayChange(path) && (file === null || hasChanged(file, scanned)))
        throw new FileChanged(path);
      return content === null ? [] : [{ path, kind: "file", mode, mtimeMs, ...content }];
    } finally {
      if (file !== null) closeSync(file);
    }
  };
  try {
    for (const scanned of files.toSorted((a, b) => b.size - a.size).slice(0, OPEN_FILES_MAX))
      opened.set(scanned, openScanned(folder, scanned.path));
    // Small files first: most of them are not open yet.
    const isLarge = ({ size }: Scanned): number => Number(size > SHARED_BYTES_MAX);
    const entries = files.toSorted((a, b) => isLarge(a) - isLarge(b) || byPath(a, b)).flatMap(store);
    writer.flush();
    return entries;
  } finally {
    for (const file of opened.values()) if (file !== null) closeSync(file);
  }
}

/** Not by its ctime, which a rename or a delete changes too. */
function hasChanged(file: number, scanned: Scanned): boolean {
  const { ino, size, mtimeMs } = fstatSync(file);
  return ino !== scanned.ino || size !== scanned.size || mtimeMs !== scanned.mtimeMs;
}

class BlockWriter {
  readonly #write: StoreOptions["write"];
  readonly #buffer = Buffer.allocUnsafe(BLOCK_BYTES);
  #used = 0;
  /** The `blocks` of all files in the buffer. `flush` adds the digest. */
  #shared: string[] = [];

  constructor(write: StoreOptions["write"]) {
    this.#write = write;
  }

  add(file: number, bytes: number): Pick<FileEntry, "size" | "blocks" | "offset"> {
    if (bytes > SHARED_BYTES_MAX) return this.#addLarge(file, bytes);
    if (this.#used + bytes > BLOCK_BYTES) this.flush();
    const offset = this.#used;
    const size = readSync(file, this.#buffer, offset, bytes, 0);
    this.#used += size;
    return size === 0 ? { size, blocks: [] } : { size, blocks: this.#shared, offset };
  }

  flush(): void {
    if (this.#used > 0) this.#shared.push(this.#write(this.#buffer.subarray(0, this.#used)));
    [this.#used, this.#shared] = [0, []];
  }

  #addLarge(file: number, bytes: number): Pick<FileEntry, "size" | "blocks"> {
    this.flush();
    const blocks: string[] = [];
    let size = 0;
    for (let read = BLOCK_BYTES; size < bytes && read === BLOCK_BYTES; size += read) {
      read = readSync(file, this.#buffer, 0, Math.min(BLOCK_BYTES, bytes - size), size);
      if (read > 0) blocks.push(this.#write(this.#buffer.subarray(0, read)));
    }
    return { size, blocks };
  }
}
