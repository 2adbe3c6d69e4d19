import { byPath, parentPath, type Entry } from "../../transfer/manifest.ts";

/*
 * Each node of a gang has its own copy of the checkpoint directory. A checkpoint is their merge: what one shared disk would
 * hold. The snapshots of an attempt are numbered, and each entry has the generation in which its node last changed it.
 */

/** The generation of an entry with which all nodes began. */
export const COMMON = 0;
/** The generation of a node's own version that was restored, and of the directory before the attempt's first snapshot. */
export const RESTORED = 1;

interface Origin {
  /** It came with the job's code or inputs, and has not changed since. */
  readonly shipped?: true;
}

/** An entry of one node's copy, or the record that the node has deleted it. */
export type NodeEntry = { readonly generation: number } & (
  | (Entry & Origin & { readonly signature: string; readonly log?: true })
  | {
      readonly kind: "deleted";
      readonly path: string;
      /** As in `RenameWatch`. A path that no snapshot had has the generation `COMMON`, so it deletes nothing. */
      readonly successor?: string;
    }
);
export type LiveEntry = Exclude<NodeEntry, { readonly kind: "deleted" }>;

/** With `node`, it is the version of that node index. The first version of a path is for nodes that have none. */
export type MergedEntry = Entry & Origin & { readonly node?: number };

/**
 * An entry that any node has written is in, unless another node has deleted it, or a folder above it, in a later generation.
 * Nodes that have written the same path each keep their version. Sorted by path.
 */
export function mergeNodes(nodes: readonly (readonly NodeEntry[])[]): readonly MergedEntry[] {
  const deletedIn = new Map<string, number>();
  for (const { kind, path, generation } of nodes.flat())
    if (kind === "deleted") deletedIn.set(path, Math.max(generation, deletedIn.get(path) ?? 0));
  const isDeleted = (path: string, generation: number): boolean =>
    path !== "" && ((deletedIn.get(path) ?? 0) > generation || isDeleted(parentPath(path), generation));
  const versions = nodes.flatMap((entries, node) => {
    const live = entries.filter((entry) => entry.kind !== "deleted");
    const kept = withParents(live, ({ path, generation }) => !isDeleted(path, generation));
    return kept.map((entry) => ({ entry, node }));
  });
  versions.sort((a, b) => byPath(a.entry, b.entry) || b.entry.generation - a.entry.generation);

  const merged: MergedEntry[] = [];
  const folders = new Set([""]);
  for (const [path, all] of Map.groupBy(versions, ({ entry }) => entry.path)) {
    const newest = all[0]?.entry;
    if (newest === undefined || !folders.has(parentPath(path))) continue;
    if (newest.kind === "folder") folders.add(path);
    const written = all.filter(({ entry }) => entry.generation > COMMON && entry.kind !== "folder");
    if (newest.kind === "folder" || written.length < 2) merged.push(withoutHistory(newest));
    else
      for (const { entry, node } of written.toSorted((a, b) => a.node - b.node))
        merged.push({ ...withoutHistory(entry), node });
  }
  return merged;
}

/** The directory that a node index restores. */
export function entriesForNode(merged: Iterable<MergedEntry>, node: number): readonly MergedEntry[] {
  const chosen = new Map<string, MergedEntry>();
  for (const entry of merged)
    if (!chosen.has(entry.path) || entry.node === node) chosen.set(entry.path, entry);
  return [...chosen.values()];
}

/** The chosen entries, and the folders above them. */
export function withParents<E extends { readonly path: string }>(
  entries: readonly E[],
  isChosen: (entry: E) => boolean,
): readonly E[] {
  const paths = new Set([""]);
  for (const entry of entries.filter(isChosen))
    for (let { path } = entry; !paths.has(path); path = parentPath(path)) paths.add(path);
  return entries.filter(({ path }) => paths.has(path));
}

function withoutHistory(live: LiveEntry): MergedEntry {
  const { generation: _, signature: __, log: ___, ...entry } = live;
  return entry;
}
