import { SHARED_BYTES_MAX, startsBlock } from "../../../transfer/block-cutter.ts";
import { takeBuffer } from "../../../transfer/buffers.ts";
import { digestBlock } from "../../../transfer/digest.ts";
import {
  BLOCK_BYTES,
  byPath,
  parentPath,
  shownPath,
  type Entry,
  type FileEntry,
  type Root,
} from "../../../transfer/manifest.ts";
import type { FoundFile } from "../results/find-files.ts";
import type { StoredTree } from "./block-store.ts";

const FOLDER_MODE = 0o755;

/** Writes a tree from files that come as streams. It adds their folders, which get the time of their newest entry. */
export class TreeBuilder {
  readonly #tree: StoredTree;
  readonly #entries: Entry[] = [];
  readonly #buffer = takeBuffer();
  /** The bytes in the buffer, and the list that gets their digest. Small files share both. */
  #block = { bytes: 0, digests: [] as string[], isShared: false };

  constructor(tree: StoredTree) {
    this.#tree = tree;
  }

  addLink({ path, link: target, changedAtMs: mtimeMs }: FoundFile): void {
    this.#entries.push({ kind: "link", path, target, mtimeMs });
  }

  /** Adds a file if this node has all of its blocks, and says whether it has. */
  adopt(file: FoundFile, blocks: readonly string[]): boolean {
    const isHere = blocks.every((digest) => this.#tree.adopt(digest));
    if (isHere) this.#entries.push(toEntry(file, blocks));
    return isHere;
  }

  /** @param pieces have `file.size` bytes in all */
  async addFile(file: FoundFile, pieces: AsyncIterable<Buffer>): Promise<void> {
    const isShared = file.size <= SHARED_BYTES_MAX;
    if (!isShared || !this.#block.isShared || startsBlock(file.path, file.size, this.#block.bytes)) {
      await this.#flush();
      this.#block = { bytes: 0, digests: [], isShared };
    }
    const { bytes: offset, digests } = this.#block;
    for await (const piece of pieces)
      for (let start = 0; start < piece.length;) {
        if (this.#block.bytes === BLOCK_BYTES) await this.#flush();
        const copied = piece.copy(this.#buffer, this.#block.bytes, start);
        this.#block.bytes += copied;
        start += copied;
      }
    this.#entries.push(
      file.size === 0 ? toEntry(file, []) : { ...toEntry(file, digests), ...(offset > 0 && { offset }) },
    );
  }

  /** Writes the manifest, and returns the tree's id. */
  async end(root: Omit<Root, "manifest">): Promise<string> {
    await this.#flush();
    const times = new Map<string, number>();
    for (const { path, mtimeMs = 0 } of this.#entries)
      for (let folder = parentPath(path); folder !== ""; folder = parentPath(folder))
        times.set(folder, Math.max(mtimeMs, times.get(folder) ?? 0));
    const folders = Array.from(times, ([path, mtimeMs]): Entry => ({
      kind: "folder",
      path,
      mode: FOLDER_MODE,
      mtimeMs,
    }));
    const entries = [...folders, ...this.#entries].toSorted(byPath);
    const twice = entries.find(({ path }, nth) => path === entries[nth + 1]?.path);
    if (twice !== undefined) throw new Error(`${shownPath(twice.path)} is both a file and a folder`);
    return this.#tree.writeRoot({ manifest: this.#tree.writeEntries(entries), ...root });
  }

  async #flush(): Promise<void> {
    if (this.#block.bytes === 0) return;
    const data = this.#buffer.subarray(0, this.#block.bytes);
    const digest = digestBlock(data, "blake3");
    if (!this.#tree.adopt(digest)) await this.#tree.receive(data, digest);
    this.#block.digests.push(digest);
    this.#block.bytes = 0;
  }
}

function toEntry(
  { path, mode, changedAtMs: mtimeMs, size }: FoundFile,
  blocks: readonly string[],
): FileEntry {
  return { kind: "file", path, mode, mtimeMs, size, blocks };
}
