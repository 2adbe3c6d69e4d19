import { ManifestWriter, type FileEntry } from "../../../transfer/manifest.ts";
import { isBeside, isOutsideSaves, mayBeResult } from "../beside/beside-paths.ts";
import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import { mergeNodes, RESTORED, type MergedEntry, type NodeEntry } from "./merge.ts";

/** The files of a checkpoint that one node holds. */
export interface CheckpointPart {
  readonly id: string;
  readonly bytes: number;
  /** Its index in the gang. */
  readonly node: number;
}

export interface Split {
  readonly parts: readonly CheckpointPart[];
  /** The size of the directory's files. */
  readonly bytes: number;
  /** As in `CheckpointRecord`. */
  readonly savedBytes: number;
  readonly resultBytes: number;
  readonly oneSaveBytes: number;
}

/**
 * Merges the nodes' snapshots, and writes the manifests of the parts, in the order of `CheckpointRecord.parts`. A file belongs to the
 * first node that has stored its blocks, so equal files are sent once. Null if no node has those of some file.
 */
export function splitIntoParts(tree: StoredTree, nodes: readonly (readonly NodeEntry[])[]): Split | null {
  const firstWith = new Map<string, number>();
  for (const [node, entries] of [...nodes.entries()].toReversed())
    for (const entry of entries)
      if (entry.kind === "file" && !entry.foreign) firstWith.set(contentKey(entry), node);
  const [sizes, sums] = [
    new Map<number, number>(),
    { bytes: 0, savedBytes: 0, resultBytes: 0, oneSaveBytes: measureOneSave(nodes) },
  ];
  // Twice, because the merged entries would take as much memory again.
  for (const entry of mergeNodes(nodes)) {
    if (entry.kind !== "file" || entry.size === 0) continue;
    const node = firstWith.get(contentKey(entry));
    if (node === undefined) return null;
    sizes.set(node, (sizes.get(node) ?? 0) + entry.size);
    if (!isBeside(entry.path)) sums.bytes += entry.size;
    if (!entry.shipped && !isOutsideSaves(entry.path)) sums.savedBytes += entry.size;
    if (mayBeResult(entry)) sums.resultBytes += entry.size;
  }
  const savers = [...sizes.keys()].toSorted((a, b) => a - b);
  const [first = 0] = savers;
  const writers = (savers.length > 1 ? savers : []).map((node) => ({
    node,
    manifest: new ManifestWriter((block) => tree.write(block)),
  }));
  let lastPath = "";
  const located = mergeNodes(nodes).map((entry): MergedEntry => {
    if (entry.kind === "folder") return entry;
    const storedBy =
      entry.kind === "file" && entry.size > 0 ? (firstWith.get(contentKey(entry)) ?? first) : first;
    const part = 1 + writers.findIndex(({ node }) => node === storedBy);
    // Users see the first version of a path.
    writers[part - 1]?.manifest.add({ ...entry, ...(entry.path === lastPath && { isHidden: true }) });
    lastPath = entry.path;
    return storedBy + part > 0 ? { ...entry, storedBy, part } : entry;
  });
  const isIndex = writers.length > 0;
  const head = {
    id: tree.writeManifest(located, isIndex ? { isIndex } : {}),
    bytes: isIndex ? 0 : (sizes.get(first) ?? 0),
    node: first,
  };
  const others = writers.map(({ node, manifest }) => ({
    id: tree.writeRoot({ manifest: manifest.end() }),
    bytes: sizes.get(node) ?? 0,
    node,
  }));
  return { parts: [head, ...others], ...sums };
}

function contentKey({ blocks }: FileEntry): string {
  return blocks.join();
}

/** The most that the gang has written between two snapshots, of the files that are still there. */
function measureOneSave(nodes: readonly (readonly NodeEntry[])[]): number {
  const byGeneration = new Map<number, number>();
  for (const entries of nodes)
    for (const entry of entries)
      if (
        entry.kind === "file" &&
        entry.generation > RESTORED &&
        !entry.shipped &&
        !isOutsideSaves(entry.path)
      )
        byGeneration.set(entry.generation, (byGeneration.get(entry.generation) ?? 0) + entry.size);
  return byGeneration.values().reduce((most, bytes) => Math.max(most, bytes), 0);
}
