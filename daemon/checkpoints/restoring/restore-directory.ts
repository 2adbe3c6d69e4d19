import * as fs from "node:fs";
import { join } from "node:path";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { SHARED_BYTES_MAX } from "../../../transfer/block-cutter.ts";
import { parentPath, pathOnDisk, type FileEntry } from "../../../transfer/manifest.ts";
import type { Entry } from "../../../transfer/manifest.ts";
import type { Coverage } from "../../artifacts/results/coverage.ts";
import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import type { PlannedFolder, PlannedFile } from "../../artifacts/trees/placed-blocks.ts";
import { scanFolder, unlessGone, type Exclusion, type Scanned } from "../../artifacts/trees/scan-folder.ts";
import { layOutTree, writeFiles, type Layout } from "../../artifacts/trees/write-tree.ts";
import { isBeside } from "../beside/beside-paths.ts";
import { entriesForNode, withParents, type MergedEntry, type RestoredFor } from "../gang/merge.ts";

/** The checkpoint with which an attempt begins. */
export interface Restore {
  readonly id: string;
  /** The job has other code than the one that has saved it. */
  readonly hasNewCode?: boolean;
  /** Of the job's earlier attempts on this node. Large files that are still as in the checkpoint move over. */
  readonly earlier?: readonly Coverage[];
}

/** A moved file keeps its time of birth, so smaller ones are written anew, in their order. */
export const REUSED_BYTES_MIN = 4e6;

/** A checkpoint in the node's store, or from a bucket. */
export interface RestoreSource {
  readonly entries: Iterable<MergedEntry>;
  /** Gives these laid-out files their bytes. */
  write(folder: string, files: Iterable<FileEntry>): void;
}

export function openStored(tree: StoredTree, id: string): RestoreSource {
  return { entries: tree.entries(id), write: (folder, files) => writeFiles(folder, files, tree) };
}

interface RestorePlace {
  readonly folder: string;
  readonly node: RestoredFor;
  readonly isExcluded: Exclusion | undefined;
  /** As in `WorkingCopy`. */
  readonly fitToNewCode: (entry: MergedEntry) => MergedEntry | null;
}

/** A folder on its way to a node's view of a checkpoint. */
export class DirectoryRestore {
  readonly entries: ReadonlyMap<string, MergedEntry>;
  readonly #source: RestoreSource;
  readonly #folder: string;
  readonly #layout: Layout<MergedEntry>;
  /** Each with the path from which it has come. */
  readonly #reused = new Map<FileEntry, fs.PathLike>();
  /** The first name of each file with hard links. */
  readonly #linkTargets = new Map<string, fs.PathLike>();
  /** The further names, which need no bytes. */
  readonly #linked = new Set<FileEntry>();
  #planned: PlannedFolder | null = null;

  /** Lays the folder out. */
  constructor(source: RestoreSource, place: RestorePlace, from: Omit<Restore, "id">) {
    this.#source = source;
    this.#folder = place.folder;
    this.entries = chooseEntries(source.entries, place, from);
    const earlier = Map.groupBy(
      (from.earlier ?? []).flatMap(({ root, directory, files }) =>
        files.map(([path]) => ({ path, folder: join(root, directory) })),
      ),
      ({ path }) => path,
    );
    this.#layout = layOutTree(place.folder, [...this.entries.values()], {
      // The job's code stays untouched, so that it does not count as its output.
      isThere: (entry, { size }) => entry.shipped === true && (entry.kind !== "file" || entry.size === size),
      isExcluded: place.isExcluded,
      reuse: (entry, to) =>
        this.#link(entry, to) ||
        earlier
          .get(entry.path)
          ?.some(({ folder }) => this.#move(entry, pathOnDisk(folder, entry.path), to)) === true,
    });
  }

  /** Leaves the large files to `fillFiles`, which brings the blocks of the small ones into the planned folder's tree. */
  plan(planned: PlannedFolder): void {
    const files = this.#filesToFill().map(([entry, ino]): PlannedFile => {
      const { path, size, blocks, part = 0, node } = entry;
      return {
        path,
        size,
        blocks,
        part,
        ...(isLarge(entry) && { ino }),
        ...(node !== undefined && { isOwn: true }),
        ...(this.#reused.has(entry) && { isReused: true }),
      };
    });
    planned.plan(this.#folder, files);
    this.#planned = planned;
  }

  complete(): void {
    const files = this.#filesToFill().map(([entry]) => entry);
    if (this.#planned === null) this.#source.write(this.#folder, files);
    else
      writeFiles(
        this.#folder,
        files.filter((entry) => !isLarge(entry)),
        this.#planned.tree,
      );
    this.#layout.stamp();
  }

  /** Gives the moved files back, and deletes the half-written ones. */
  undo(): void {
    for (const entry of this.#layout.files.keys()) {
      const [path, origin] = [pathOnDisk(this.#folder, entry.path), this.#reused.get(entry)];
      unlessGone(() => (origin === undefined ? fs.unlinkSync(path) : fs.renameSync(path, origin)));
    }
  }

  #filesToFill(): IteratorObject<[MergedEntry & FileEntry, ino: number]> {
    return this.#layout.files.entries().filter(([entry]) => !this.#linked.has(entry));
  }

  /** Makes a hard link if the file has another name already, and says whether it has. */
  #link(entry: MergedEntry & FileEntry, to: fs.PathLike): boolean {
    if (entry.linkGroup === undefined) return false;
    // A log may have grown between the reads of two of its names.
    // A name beside the directory moves later, which would make the others look written.
    const key = `${entry.linkGroup} ${entry.size} ${isBeside(entry.path)}`;
    const target = this.#linkTargets.get(key);
    if (target === undefined) {
      this.#linkTargets.set(key, to);
      return false;
    }
    fs.linkSync(target, to);
    this.#linked.add(entry);
    return true;
  }

  #move(entry: FileEntry, from: fs.PathLike, to: fs.PathLike): boolean {
    try {
      const found = fs.lstatSync(from);
      const isOwn =
        found.isFile() && found.nlink === 1 && found.uid === process.geteuid?.() && found.mode & 0o200;
      if (!isOwn || found.size !== entry.size || Math.abs(found.mtimeMs - entry.mtimeMs) > 1) return false;
      fs.renameSync(from, to);
    } catch (error) {
      if (hasErrorCode(error, "ENOENT", "ENOTDIR", "EACCES", "EPERM", "EXDEV")) return false;
      throw error;
    }
    this.#reused.set(entry, from);
    return true;
  }
}

/** It has its blocks to itself. */
function isLarge({ size, offset }: FileEntry): boolean {
  return size > SHARED_BYTES_MAX && offset === undefined;
}

function chooseEntries(
  merged: Iterable<MergedEntry>,
  { folder, node, isExcluded, fitToNewCode }: RestorePlace,
  { hasNewCode = false }: Omit<Restore, "id">,
): ReadonlyMap<string, MergedEntry> {
  const own = entriesForNode(merged, node);
  const saved = withParents(
    hasNewCode ? own.flatMap((entry) => fitToNewCode(entry) ?? []) : own,
    ({ path, kind, shipped, restamped }) =>
      !(hasNewCode && (shipped ?? restamped)) && !isExcluded?.(kind === "folder" ? `${path}/` : path),
  );
  const entries = new Map(saved.values().map((entry) => [entry.path, entry]));
  for (const scanned of hasNewCode ? scanFolder(folder, isExcluded).values() : []) {
    const parent = parentPath(scanned.path);
    const hasPlace = !entries.has(scanned.path) && (parent === "" || entries.get(parent)?.kind === "folder");
    if (hasPlace && !isBeside(scanned.path))
      entries.set(scanned.path, { ...withoutBlocks(scanned), shipped: true });
  }
  return entries;
}

/** A file has no blocks until a snapshot has read it. */
export function withoutBlocks({ path, kind, mode, mtimeMs, size, target }: Scanned): Entry {
  if (kind === "file") return { path, kind, mode, mtimeMs, size, blocks: [] };
  return kind === "folder" ? { path, kind, mode, mtimeMs } : { path, kind, target, mtimeMs };
}
