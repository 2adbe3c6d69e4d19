import { hash } from "node:crypto";
import { join } from "node:path";
import { openUnnoticedSync } from "../../../runtime/open-unnoticed.ts";
import {
  BlockCutter,
  SHARED_BYTES_MAX,
  type Block,
  type FileContent,
} from "../../../transfer/block-cutter.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { byPath, pathOnDisk, shownPath } from "../../../transfer/manifest.ts";
import { hasSpace } from "../../artifacts/trees/block-store.ts";
import { withDaemonRights } from "../../artifacts/trees/rights.ts";
import { unlessGone, type Scanned } from "../../artifacts/trees/scan-folder.ts";
import * as fs from "node:fs";
import { isBeside, parseBeside } from "../beside/beside-paths.ts";
import type { CaptureLanes } from "./capture-lanes.ts";

const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK, COPYFILE_FICLONE, COPYFILE_FICLONE_FORCE } = fs.constants;
/** Half of the lowest usual hard limit, to which Node raises its soft one. */
export const OPEN_FILES_MAX = 2_048;
/** Without reflinks, a snapshot sets aside no more. That takes about a second. */
export const COPIED_BYTES_MAX = 1e9;

export class FileChanged extends Error {
  override readonly name = "FileChanged";
  readonly path: string;

  constructor(path: string) {
    super(
      `${shownPath(path)} was rewritten or deleted before it was copied: save less often or under a new name, or use --checkpoint-exclude`,
    );
    this.path = path;
  }
}

/** Opens a file without following a link, waiting for a pipe, or counting as a read. Null if it has gone. */
export function openScanned(folder: string, path: string): number | null {
  return unlessGone(() => openUnnoticedSync(pathOnDisk(folder, path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
}

/** The folders that the paths of a checkpoint's manifest lead into. */
export interface Roots {
  readonly folder: string;
  /** The job's copy of its working directory. */
  readonly copy: string;
}

/** As `openScanned`, also beside the directory. */
export function openListed({ folder, copy }: Roots, path: string): number | null {
  const beside = parseBeside(path);
  return beside === null ? openScanned(folder, path) : openScanned(copy, beside.path);
}

/** Stands for all bytes of a file that is too small for blocks of its own. Undefined if it has gone. */
export function digestStart(roots: Roots, { path, size }: Scanned): string | undefined {
  const file = openListed(roots, path);
  if (file === null) return undefined;
  try {
    const start = Buffer.allocUnsafe(Math.min(size, SHARED_BYTES_MAX));
    return hash("sha256", start.subarray(0, fs.readSync(file, start, 0, start.length, 0)), "base64");
  } finally {
    fs.closeSync(file);
  }
}

/** The files of the directory come before those beside it, wherever time or space is short. */
export function bySide(one: Scanned, other: Scanned): number {
  return Number(isBeside(one.path)) - Number(isBeside(other.path));
}

/** A file of which only the scanned length counts. */
export interface Prefix {
  /** The whole blocks with which it begins, and which are stored already. */
  readonly known: readonly string[];
  readonly isIntact: (file: number) => boolean;
}

/** Holds files as they were at one scan, until they are stored. Nothing protects one that is rewritten and was not set aside. */
export class PinnedFiles implements Disposable {
  readonly roots: Roots;
  readonly #staging: string;
  readonly #files: readonly Scanned[];
  readonly #opened = new Map<Scanned, number | null>();
  readonly #copies = new Map<Scanned, string>();
  readonly prefixes = new Map<Scanned, Prefix>();
  /** Files beside the directory that are not stored, because they have changed or would do so. */
  readonly skipped = new Set<Scanned>();
  #copiedBytes = 0;

  /** Opens the largest files, so that renaming or deleting them does no harm. */
  constructor(roots: Roots, staging: string, files: readonly Scanned[]) {
    this.roots = roots;
    this.#staging = staging;
    this.#files = files;
    try {
      for (const scanned of files
        .toSorted((a, b) => bySide(a, b) || b.size - a.size)
        .slice(0, OPEN_FILES_MAX))
        this.#opened.set(scanned, openListed(roots, scanned.path));
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  /** Makes a reflink or a copy. False if the file has changed, or is too large. */
  setAside(scanned: Scanned): boolean {
    const file = openListed(this.roots, scanned.path);
    if (file === null) return false;
    // The job needs the space for its own save.
    const fits =
      this.#copiedBytes + scanned.size <= COPIED_BYTES_MAX &&
      hasSpace(fs.statfsSync(isBeside(scanned.path) ? this.roots.copy : this.roots.folder), scanned.size);
    const copy = join(this.#staging, String(this.#copies.size));
    try {
      if (hasChanged(file, scanned)) return false;
      withDaemonRights(() => {
        fs.mkdirSync(this.#staging, { recursive: true, mode: 0o700 });
        fs.rmSync(copy, { force: true });
        fs.copyFileSync(`/proc/self/fd/${file}`, copy, fits ? COPYFILE_FICLONE : COPYFILE_FICLONE_FORCE);
      });
      if (fits) this.#copiedBytes += scanned.size;
      if (!hasChanged(file, scanned)) this.#copies.set(scanned, copy);
    } catch (error) {
      if (fits) throw error;
    } finally {
      fs.closeSync(file);
    }
    return this.#copies.has(scanned);
  }

  /**
   * Cuts the files into blocks. One beside the directory that has changed is left out, so that it costs no save.
   *
   * @param mayChange such a file is stored as it is then, or left out if it has gone
   * @throws FileChanged
   */
  store(lanes: CaptureLanes, mayChange: (path: string) => boolean): ReadonlyMap<Scanned, FileContent> {
    const contents = new Map<Scanned, FileContent>();
    const cutter = new BlockCutter("blake3");
    const writeAll = <T>(blocks: Generator<Block, T>): T => {
      for (;;) {
        const next = blocks.next();
        if (next.done === true) return next.value;
        lanes.write(next.value);
        releaseBuffer(next.value.data);
      }
    };
    const storeOne = (scanned: Scanned): void => {
      const { path, size } = scanned;
      const [file, prefix] = [this.#take(scanned), this.prefixes.get(scanned)];
      try {
        const content =
          file === null
            ? null
            : writeAll(cutter.add(path, file, size, lanes.storeStart(file, size, prefix?.known)));
        const isIntact =
          file !== null &&
          (this.#copies.has(scanned) ||
            !hasChanged(file, scanned) ||
            (content?.size === size && prefix?.isIntact(file)));
        if (isIntact || mayChange(path)) {
          if (content !== null) contents.set(scanned, content);
        } else if (isBeside(path)) this.skipped.add(scanned);
        else throw new FileChanged(path);
      } finally {
        if (file !== null) fs.closeSync(file);
      }
    };
    // Small files first: most of them are not open yet.
    const isLarge = ({ size }: Scanned): number => Number(size > SHARED_BYTES_MAX);
    this.#files
      .filter((one) => !this.skipped.has(one))
      .toSorted((a, b) => bySide(a, b) || isLarge(a) - isLarge(b) || byPath(a, b))
      .forEach(storeOne);
    writeAll(cutter.flush());
    return contents;
  }

  [Symbol.dispose](): void {
    for (const file of this.#opened.values()) if (file !== null) fs.closeSync(file);
    this.#opened.clear();
    withDaemonRights(() => fs.rmSync(this.#staging, { recursive: true, force: true }));
  }

  #take(scanned: Scanned): number | null {
    const copy = this.#copies.get(scanned);
    if (copy !== undefined) return withDaemonRights(() => fs.openSync(copy, "r"));
    const file = this.#opened.get(scanned) ?? openListed(this.roots, scanned.path);
    this.#opened.delete(scanned);
    return file;
  }
}

/** Not by its ctime, which a rename or a delete changes too. */
function hasChanged(file: number, scanned: Scanned): boolean {
  const found = fs.fstatSync(file);
  return (
    !found.isFile() ||
    found.ino !== scanned.ino ||
    found.size !== scanned.size ||
    found.mtimeMs !== scanned.mtimeMs
  );
}
