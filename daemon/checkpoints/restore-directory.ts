import { parentPath } from "../../transfer/manifest.ts";
import type { Entry } from "../../transfer/manifest.ts";
import { StoredTree } from "../artifacts/trees/block-store.ts";
import { scanFolder, type Exclusion, type Scanned } from "../artifacts/trees/scan-folder.ts";
import { writeTree } from "../artifacts/trees/write-tree.ts";
import { entriesForNode, withParents, type MergedEntry } from "./merge.ts";

/** The checkpoint with which an attempt begins. */
export interface Restore {
  readonly id: string;
  /** The job has other code than the one that has saved it. */
  readonly hasNewCode?: boolean;
}

/** Makes the folder hold a node's view of the checkpoint, whose blocks are in the store. Returns its entries. */
export function restoreDirectory(
  {
    store,
    folder,
    node,
    isExcluded,
  }: {
    readonly store: string;
    readonly folder: string;
    readonly node: number;
    readonly isExcluded: Exclusion | undefined;
  },
  { id, hasNewCode = false }: Restore,
  onBytes: (bytes: number) => void,
): ReadonlyMap<string, MergedEntry> {
  const tree = new StoredTree(store, id);
  const saved = withParents(
    entriesForNode(tree.entries(id), node),
    ({ path, kind, shipped }) =>
      !(hasNewCode && shipped) && !isExcluded?.(kind === "folder" ? `${path}/` : path),
  );
  const entries = new Map(saved.map((entry) => [entry.path, entry]));
  for (const scanned of hasNewCode ? scanFolder(folder, isExcluded).values() : []) {
    const parent = parentPath(scanned.path);
    if (!entries.has(scanned.path) && (parent === "" || entries.get(parent)?.kind === "folder"))
      entries.set(scanned.path, { ...withoutBlocks(scanned), shipped: true });
  }
  writeTree(folder, [...entries.values()], {
    read: (digest, buffer) => tree.read(digest, buffer),
    // The job's code stays untouched, so that it does not count as its output.
    isThere: (entry, { size }) => entry.shipped === true && (entry.kind !== "file" || entry.size === size),
    isExcluded,
    onBytes,
    isReadNext: true,
  });
  return entries;
}

/** A file has no blocks until a snapshot has read it. */
export function withoutBlocks({ path, kind, mode, mtimeMs, size, target }: Scanned): Entry {
  if (kind === "file") return { path, kind, mode, mtimeMs, size, blocks: [] };
  return kind === "folder" ? { path, kind, mode, mtimeMs } : { path, kind, target, mtimeMs };
}
