import { isBeside, isOutsideSaves, mayBeResult } from "../beside/beside-paths.ts";
import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import type { Comparison } from "./compare-nodes.ts";
import { RESTORED, withoutHistory, type NodeEntry } from "./merge.ts";
import type { Split } from "./split-parts.ts";

/** What a section of a node's manifest adds to the checkpoint. */
interface Converted {
  readonly manifest: readonly string[];
  readonly bytes: number;
  /** The share of the files beside the directory. */
  readonly besideBytes: number;
  readonly resultBytes: number;
  readonly hasWritten: boolean;
  /** The size of the job's own files in the directory, without known logs. */
  readonly savedByGeneration: ReadonlyMap<number, number>;
}

/** One node's snapshot needs no merge, so each of its sections becomes one of the checkpoint, and is converted only once. */
export class SoleNode {
  /** Of the last snapshot, by the digests of the node's section. */
  #converted = new Map<string, Converted>();

  /** As `splitIntoParts` and `compareNodes`. @param sections the digests of each */
  convert(tree: StoredTree, sections: readonly (readonly string[])[]): Split & Comparison {
    const find = (digests: readonly string[]): Converted => {
      const known = this.#converted.get(digests.join());
      return known?.manifest.every((digest) => tree.adopt(digest)) ? known : convertSection(tree, digests);
    };
    this.#converted = new Map(sections.map((digests) => [digests.join(), find(digests)]));
    const all = [...this.#converted.values()];
    const saved = new Map<number, number>();
    for (const [generation, bytes] of all.flatMap(({ savedByGeneration }) => [...savedByGeneration]))
      saved.set(generation, (saved.get(generation) ?? 0) + bytes);
    const bytes = all.reduce((sum, one) => sum + one.bytes, 0);
    const id = tree.writeRoot({ manifest: all.flatMap(({ manifest }) => manifest) });
    return {
      parts: [{ id, bytes, node: 0 }],
      bytes: all.reduce((rest, one) => rest - one.besideBytes, bytes),
      savedBytes: saved.values().reduce((sum, more) => sum + more, 0),
      resultBytes: all.reduce((sum, one) => sum + one.resultBytes, 0),
      oneSaveBytes: saved
        .entries()
        .reduce((most, [generation, own]) => (generation > RESTORED ? Math.max(most, own) : most), 0),
      gang: { writers: Number(all.some(({ hasWritten }) => hasWritten)) },
      leftovers: [[]],
    };
  }
}

function convertSection(tree: StoredTree, digests: readonly string[]): Converted {
  const live = [...tree.readEntries<NodeEntry>(digests)].filter((entry) => entry.kind !== "deleted");
  const files = live.filter((entry) => entry.kind === "file");
  const saves = files.filter(({ path }) => !isOutsideSaves(path));
  const savedByGeneration = new Map<number, number>();
  for (const { generation, size, shipped } of saves)
    if (!shipped) savedByGeneration.set(generation, (savedByGeneration.get(generation) ?? 0) + size);
  return {
    manifest: tree.writeEntries(live.map(withoutHistory)),
    bytes: files.reduce((sum, { size }) => sum + size, 0),
    besideBytes: files.reduce((sum, { path, size }) => sum + (isBeside(path) ? size : 0), 0),
    resultBytes: files.filter(mayBeResult).reduce((sum, { size }) => sum + size, 0),
    hasWritten: saves.some(({ generation }) => generation > RESTORED),
    savedByGeneration,
  };
}
