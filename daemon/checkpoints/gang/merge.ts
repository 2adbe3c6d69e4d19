import { byPath, parentPath, shownPath, type Entry } from "../../../transfer/manifest.ts";

/*
 * Each node of a gang has its own copy of the checkpoint directory. A checkpoint is their merge: what one shared disk would
 * hold. The snapshots of an attempt are numbered, and each entry has the generation in which its node last changed it.
 */

/** The generation of an entry with which all nodes began. */
export const COMMON = 0;
/** The generation of a node's own version that was restored, and of the directory before the attempt's first snapshot. */
export const RESTORED = 1;

export interface Origin {
  /** It came with the job's code or inputs, and has not changed since. */
  readonly shipped?: true;
  /** It came so, and still has that size and modification time, but its ctime has changed, as by chmod. It is saved as any other. */
  readonly restamped?: true;
  /** Beside the directory: the job has removed the entry with which it began. It has the kind `folder`, so it needs no blocks. */
  readonly isRemoved?: true;
  /** Only in a restore with new code: a removed folder, which goes if nothing is left in it. */
  readonly goesIfEmpty?: true;
  /** Beside the directory: the size and modification time of the entry with which the job began. */
  readonly replaces?: readonly [bytes: number, mtimeMs: number];
}

/** An entry of one node's copy, or the record that the node has deleted it. */
export type NodeEntry = { readonly generation: number } & (
  | (Entry &
      Origin & {
        readonly signature: string;
        readonly log?: true;
        /** Of a file that is `shipped` or `restamped`, as from `digestStart`. */
        readonly digest?: string | undefined;
        /** It was restored, and another node stores its blocks. */ readonly foreign?: true;
      })
  | {
      readonly kind: "deleted";
      readonly path: string;
      /** As in `RenameWatch`. A path that no snapshot had has the generation `COMMON`, so it deletes nothing. */
      readonly successor?: string;
    }
);
export type LiveEntry = Exclude<NodeEntry, { readonly kind: "deleted" }>;

/** With `node`, it is the version of that node index. The first version of a path is for nodes that have none. */
export type MergedEntry = Entry &
  Origin & {
    readonly node?: number;
    /** For a file: the index of the node that has stored it, and of its tree among the parts. Absent for 0. */
    readonly storedBy?: number;
    readonly part?: number;
  };

/**
 * An entry that any node has written is in, unless another node has deleted it, or a folder above it, in a later generation.
 * Nodes that have written the same path each keep their version. Sorted by path.
 */
export function* mergeNodes(nodes: readonly (readonly NodeEntry[])[]): Generator<MergedEntry, void> {
  const deletedIn = new Map<string, number>();
  for (const { kind, path, generation } of nodes.values().flatMap((entries) => entries))
    if (kind === "deleted") deletedIn.set(path, Math.max(generation, deletedIn.get(path) ?? 0));
  const isDeleted = (path: string, generation: number): boolean =>
    path !== "" && ((deletedIn.get(path) ?? 0) > generation || isDeleted(parentPath(path), generation));
  const versions = nodes.flatMap((entries, node) => {
    const live = entries.filter((entry) => entry.kind !== "deleted");
    const kept = withParents(live, ({ path, generation }) => !isDeleted(path, generation));
    return kept.map((entry) => ({ entry, node }));
  });
  versions.sort(
    ({ entry: a }, { entry: b }) =>
      byPath(a, b) || b.generation - a.generation || Number(!!a.foreign) - Number(!!b.foreign),
  );

  const folders = new Set([""]);
  for (let [start, end] = [0, 0]; start < versions.length; start = end) {
    const newest = versions[start]?.entry as LiveEntry;
    while (versions[end]?.entry.path === newest.path) end += 1;
    if (!folders.has(parentPath(newest.path))) continue;
    if (newest.kind === "folder") folders.add(newest.path);
    const written = versions
      .slice(start, end)
      .filter(({ entry }) => entry.generation > COMMON && entry.kind !== "folder");
    if (newest.kind === "folder" || written.length < 2) yield withoutHistory(newest);
    else
      for (const { entry, node } of written.toSorted((a, b) => a.node - b.node))
        yield { ...withoutHistory(entry), node };
  }
}

/** Who works in a restored directory: the node of this index, or all nodes of a gang. */
export type RestoredFor = number | "all";

/** The directory that is restored. Throws if it is for all nodes, and would lack the file of one. */
export function entriesForNode<E extends MergedEntry>(merged: Iterable<E>, node: RestoredFor): readonly E[] {
  const chosen = new Map<string, E>();
  for (const entry of merged) {
    const first = chosen.get(entry.path);
    if (first === undefined || entry.node === node) chosen.set(entry.path, entry);
    else if (node === "all" && describeContent(first) !== describeContent(entry))
      throw new Error(
        `nodes ${first.node} and ${entry.node} have each saved their own ${shownPath(entry.path)}, but this job's nodes share one folder: submit it with --no-shared`,
      );
  }
  return [...chosen.values()];
}

/** Equal small files may differ in this, if they share their blocks with others. */
function describeContent(entry: Entry): string {
  if (entry.kind === "file") return `${entry.size} ${entry.offset ?? 0} ${entry.blocks.join()}`;
  return entry.kind === "link" ? `link ${entry.target}` : entry.kind;
}

/** The chosen entries, and the folders above them. */
export function withParents<E extends { readonly path: string }>(
  entries: readonly E[],
  isChosen: (entry: E) => boolean,
): readonly E[] {
  const paths = new Set([""]);
  const chosen = entries.map((entry) => isChosen(entry));
  if (!chosen.includes(false)) return entries;
  for (const entry of entries.values().filter((_, at) => chosen[at]))
    for (let path = parentPath(entry.path); !paths.has(path); path = parentPath(path)) paths.add(path);
  return entries.filter(({ path }, at) => chosen[at] || paths.has(path));
}

export function withoutHistory(live: LiveEntry): MergedEntry {
  const { generation: _, signature: __, log: ___, foreign: ____, digest: _____, ...entry } = live;
  return entry;
}
