import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import type { NodeEntry } from "../gang/merge.ts";

/** A stretch of a node's manifest, as its worker remembers it. It stands for all paths up to the next section. */
export interface Section {
  readonly firstPath: string;
  /** The digests of its blocks. */
  readonly manifest: readonly string[];
  /** Null if its entries must be read for the next snapshot, even if no listing shows a change. */
  readonly contents: SectionContents | null;
}

interface SectionContents {
  /** The very objects from which it was written, sorted. */
  readonly scanned: readonly Scanned[];
  /** The digests of those files' blocks that this node has. */
  readonly blocks: readonly string[];
  /** The size of the files that the job has written, without known logs. */
  readonly ownBytes: number;
}

/** A listing beside the previous snapshot. */
export interface Comparison {
  /** The sections that hold as they are. */
  readonly kept: readonly Section[];
  /** All other entries, sorted. Most of them may be unchanged too. */
  readonly others: readonly Scanned[];
}

/** The manifest of the previous generation. Only the sections in which something has changed are read. */
export class PreviousSnapshot {
  /** Those of the sections that have been read. */
  readonly entries = new Map<string, NodeEntry>();
  /** By signature. A section with hard links is always read. */
  readonly linkGroups = new Map<string, string>();
  readonly #tree: StoredTree;
  readonly #sections: readonly Section[];
  readonly #unread: Set<Section>;

  /** @param known the sections of manifests that this process has written, by their ids */
  constructor(tree: StoredTree, known: ReadonlyMap<string, readonly Section[]>) {
    const { id } = tree;
    this.#tree = tree;
    this.#sections =
      id === null
        ? []
        : (known.get(id) ?? [{ firstPath: "", manifest: tree.root(id).manifest, contents: null }]);
    this.#unread = new Set(this.#sections);
    for (const section of this.#sections) if (section.contents === null) this.#read(section);
  }

  find(path: string): NodeEntry | undefined {
    if (!this.entries.has(path)) this.readAround(path);
    return this.entries.get(path);
  }

  /** Afterwards the section of this path is not kept. */
  readAround(path: string): void {
    const passed = countWhile(this.#sections, ({ firstPath }) => firstPath <= path);
    const section = this.#sections[Math.max(0, passed - 1)];
    if (section !== undefined) this.#read(section);
  }

  /** @param adopt gives a block to the new snapshot; false if it cannot */
  compare(sorted: readonly Scanned[], adopt: (digest: string) => boolean): Comparison {
    const kept: Section[] = [];
    const others: Scanned[][] = [];
    let start = 0;
    for (const [nth, section] of this.#sections.entries()) {
      const { manifest, contents } = section;
      const next = this.#sections[nth + 1];
      const end =
        next === undefined ? sorted.length : countWhile(sorted, ({ path }) => path < next.firstPath);
      const isSame =
        this.#unread.has(section) &&
        contents?.scanned.length === end - start &&
        contents.scanned.every((one, at) => one === sorted[start + at]);
      if (isSame && [...manifest, ...contents.blocks].every(adopt)) kept.push(section);
      else {
        this.#read(section);
        others.push(sorted.slice(start, end));
      }
      start = end;
    }
    return { kept, others: [...others, sorted.slice(start)].flat() };
  }

  #read(section: Section): void {
    if (!this.#unread.has(section)) return;
    for (const entry of this.#tree.readEntries<NodeEntry>(section.manifest)) {
      this.entries.set(entry.path, entry);
      if (entry.kind === "file" && entry.linkGroup !== undefined)
        this.linkGroups.set(entry.signature, entry.linkGroup);
    }
    this.#unread.delete(section);
  }
}

/** A binary search: the items for which the condition holds come first. */
function countWhile<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
