import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { BlockCutter, SHARED_BYTES_MAX, type Block } from "../../../transfer/block-cutter.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { byPath, pathOnDisk, shownPath, type FileEntry } from "../../../transfer/manifest.ts";
import { unlessGone, type Scanned } from "./scan-folder.ts";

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
  /** Keeps a block. The bytes are valid only during the call. */
  readonly write: (block: Buffer, digest: string) => void;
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
  const cutter = new BlockCutter();
  const writeAll = <T>(blocks: Generator<Block, T>): T => {
    for (;;) {
      const next = blocks.next();
      if (next.done === true) return next.value;
      options.write(next.value.data, next.value.digest);
      releaseBuffer(next.value.data);
    }
  };
  const store = (scanned: Scanned): FileEntry[] => {
    const { path, mode, mtimeMs } = scanned;
    const file = opened.get(scanned) ?? openScanned(folder, path);
    opened.delete(scanned);
    try {
      const content = file === null ? null : writeAll(cutter.add(path, file, scanned.size));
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
    writeAll(cutter.flush());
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
