import { releaseBuffer, takeBuffer } from "../../../transfer/buffers.ts";
import { BLOCK_BYTES, shownPath, type Entry, type FileEntry } from "../../../transfer/manifest.ts";
import type { FoundFile } from "../results/find-files.ts";
import { StoredTree } from "./block-store.ts";
import { SHARED_BYTES_MAX } from "../../../transfer/block-cutter.ts";

const FILES_A_PAGE = 1_000;
/** Neighbouring small files are in the blocks of several snapshots. */
const CACHED_BLOCKS_MAX = 16;

/** Reads the files of a stored tree by their paths. Of several versions of a path, the first counts. */
export class TreeFiles {
  readonly id: string;
  /** Leaves out the uploaded files that the job has not changed. */
  readonly writtenOnly: boolean;
  /** As users see them; parents come first. */
  readonly folders: string[] = [];
  readonly #tree: StoredTree;
  readonly #byPath = new Map<string, Exclude<Entry, { kind: "folder" }>>();
  readonly #inOrder;
  /** The least recently used comes first. */
  readonly #cached = new Map<string, Buffer>();

  constructor(store: string, id: string, writtenOnly = false) {
    this.id = id;
    this.writtenOnly = writtenOnly;
    this.#tree = new StoredTree(store, id);
    for (const entry of this.#tree.entries<
      Entry & Partial<Record<"isHidden" | "shipped" | "restamped", true>>
    >(id))
      if (entry.kind === "folder") this.folders.push(shownPath(entry.path));
      else if (
        !entry.isHidden &&
        !(writtenOnly && (entry.shipped ?? entry.restamped)) &&
        !this.#byPath.has(entry.path)
      )
        this.#byPath.set(entry.path, entry);
    this.#inOrder = [...this.#byPath.values()];
  }

  /** Files and links as users see them; none after the last page. */
  list(page: number): FoundFile[] {
    return this.listStored(page).map(({ path, size, changedAtMs, link, mode }) => ({
      path: shownPath(path),
      size,
      changedAtMs,
      link: shownPath(link),
      mode,
    }));
  }

  /** The same with paths as in a manifest, and with the digests of each file that shares no block. */
  listStored(page: number): (FoundFile & Partial<Pick<FileEntry, "blocks">>)[] {
    return this.#inOrder.slice(page * FILES_A_PAGE, (page + 1) * FILES_A_PAGE).map((entry) => {
      if (entry.kind === "link")
        return { path: entry.path, size: 0, changedAtMs: 0, link: entry.target, mode: 0 };
      const { path, size, mtimeMs, mode, blocks } = entry;
      return {
        path,
        size,
        changedAtMs: Math.floor(mtimeMs),
        link: "",
        mode,
        ...(size > SHARED_BYTES_MAX && { blocks }),
      };
    });
  }

  /** Bytes of a file, at most up to the end of a block, in a buffer from `takeBuffer`. `size` is that of the file. */
  read(path: string, position: number, length: number): { readonly size: number; readonly data: Buffer } {
    const entry = this.#byPath.get(path);
    if (entry?.kind !== "file") throw new Error(`there is no file ${shownPath(path)}`);
    const { size, blocks, offset = 0 } = entry;
    const digest = blocks[Math.floor(position / BLOCK_BYTES)];
    if (digest === undefined || position >= size) return { size, data: Buffer.alloc(0) };
    const [start, bytes] = [offset + (position % BLOCK_BYTES), Math.min(length, size - position)];
    if (start === 0 && bytes === BLOCK_BYTES) return { size, data: this.#tree.read(digest) };
    const piece = this.#block(digest).subarray(start, start + bytes);
    const data = takeBuffer(piece.length);
    piece.copy(data);
    return { size, data };
  }

  #block(digest: string): Buffer {
    const block = this.#cached.get(digest) ?? this.#tree.read(digest);
    this.#cached.delete(digest);
    for (const [oldest, buffer] of this.#cached) {
      if (this.#cached.size < CACHED_BLOCKS_MAX) break;
      this.#cached.delete(oldest);
      releaseBuffer(buffer);
    }
    this.#cached.set(digest, block);
    return block;
  }
}
