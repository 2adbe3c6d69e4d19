import { createHash, type Hash } from "node:crypto";
import { join } from "node:path";
import type { HubFile, HubPatterns } from "../../../model/data/hub-files.ts";
import { readDisposable, writeDisposable } from "../../../runtime/node-files.ts";
import { releaseBuffer, takeBuffer } from "../../../transfer/buffers.ts";
import { digestBlock, isBlockDigest } from "../../../transfer/digest.ts";
import {
  BLOCK_BYTES,
  byPath,
  parentPath,
  shownPath,
  storedPath,
  type Entry,
  type FileEntry,
} from "../../../transfer/manifest.ts";
import { HubOutage, HubRefusal, type HubAccess, HubDenial } from "../../hub/faults.ts";
import { RemoteFile } from "../../hub/ranges.ts";
import { listChosenFiles } from "../../hub/repository.ts";
import type { CallContext } from "../../workers/worker-calls.ts";
import { DamagedBlock, StoredTree } from "./block-store.ts";
import { PlacedBlocks } from "./placed-blocks.ts";

export const CONNECTIONS = 16;
/** Each connection gets several ranges, so that all end at about the same time. */
const RANGES_PER_CONNECTION = 4;
const RANGE_BLOCKS_MAX = 16;
export const WRONG_COPIES_MAX = 3;
/** Equal files must give an equal tree on every node. A zip file cannot hold a time before 1980. */
const MTIME_MS = Date.UTC(2000, 0);

export interface HubDownload extends HubPatterns {
  /** Its revision is a commit. */
  readonly access: HubAccess;
  /** The tree of these very files, if the mesh has had one. */
  readonly sameTree: string | undefined;
  /** Trees of other commits or patterns of the same repository. */
  readonly otherTrees: readonly string[];
}

export type HubOutcome =
  | { readonly kind: "done"; readonly id: string; readonly bytes: number }
  | { readonly kind: "refused" | "denied"; readonly reason: string }
  | { readonly kind: "outage"; readonly reason: string; readonly waitMs: number | undefined };

/** The manifest keeps the hub's checksums, so that the next commit needs only its changed files. */
type HubEntry = FileEntry & Pick<HubFile, "checksum">;

/** Downloads files of the hub into the blocks of a working tree, and verifies each. A second call goes on where the first has ended. */
export async function downloadFromHub(
  tree: StoredTree,
  wanted: HubDownload,
  context: CallContext,
): Promise<HubOutcome> {
  try {
    const same = wanted.sameTree === undefined ? [] : readEntries(tree.store, wanted.sameTree);
    const files =
      same.length > 0
        ? same.map(({ path, size, checksum }) => ({ path: shownPath(path), size, checksum }))
        : await listChosenFiles(wanted.access, wanted, context.signal);
    const earlier = [...wanted.otherTrees.flatMap((id) => readEntries(tree.store, id)), ...same];
    const known = new Map(earlier.map(({ checksum, blocks }) => [checksum, blocks]));
    const copies = new Map(files.map((file) => [file.checksum, new FileCopy(tree, wanted.access, file)]));
    const placed = new PlacedBlocks(tree.store);
    for (const [checksum, copy] of copies) await copy.findBlocks(known.get(checksum), placed, context);
    await complete([...copies.values()], context);
    const entries = files.map(({ path, size, checksum }): HubEntry => {
      const blocks = copies.get(checksum)?.listBlocks() ?? [];
      return { path: storedPath(path), kind: "file", mode: 0o644, mtimeMs: MTIME_MS, size, blocks, checksum };
    });
    const id = tree.writeManifest([...listFolders(entries), ...entries].toSorted(byPath));
    return { kind: "done", id, bytes: files.reduce((sum, { size }) => sum + size, 0) };
  } catch (error) {
    if (error instanceof HubRefusal) return { kind: "refused", reason: error.message };
    if (error instanceof HubDenial) return { kind: "denied", reason: error.message };
    if (error instanceof HubOutage) return { kind: "outage", reason: error.message, waitMs: error.waitMs };
    throw error;
  }
}

/** Empty if this node lacks the manifest. */
function readEntries(store: string, id: string): readonly HubEntry[] {
  try {
    return new StoredTree(store, id)
      .entries<HubEntry>(id)
      .filter(({ kind }) => kind === "file")
      .toArray();
  } catch (error) {
    if (error instanceof DamagedBlock) return [];
    throw error;
  }
}

function listFolders(files: readonly FileEntry[]): readonly Entry[] {
  const paths = new Set<string>();
  for (const file of files)
    for (let path = parentPath(file.path); path !== ""; path = parentPath(path)) paths.add(path);
  return [...paths].map((path) => ({ path, kind: "folder", mode: 0o755, mtimeMs: MTIME_MS }));
}

async function complete(all: readonly FileCopy[], context: CallContext): Promise<void> {
  let open = all;
  for (let copies = 1; ; copies++) {
    const missing = open.reduce((sum, copy) => sum + copy.countMissing(), 0);
    const rangeBlocks = Math.min(RANGE_BLOCKS_MAX, Math.ceil(missing / CONNECTIONS / RANGES_PER_CONNECTION));
    await runAll(open.flatMap((copy) => copy.planRanges(rangeBlocks, context)));
    const wrong: FileCopy[] = [];
    for (const copy of open) if (!(await copy.verify())) wrong.push(copy);
    const [first] = (open = wrong);
    if (first === undefined) return;
    if (copies === WRONG_COPIES_MAX)
      throw new HubRefusal(
        `${first.file.path} has arrived ${copies} times with a wrong checksum: check HF_ENDPOINT, and any proxy`,
      );
  }
}

/** After a failure no task begins, but those under way end, so that none of their bytes is lost. */
async function runAll(tasks: readonly (() => Promise<void>)[]): Promise<void> {
  const waiting = tasks.values();
  const errors: unknown[] = [];
  const work = async (): Promise<void> => {
    for (const task of waiting)
      if (errors.length === 0) await task().catch((error: unknown) => errors.push(error));
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, work));
  if (errors.length > 0) throw errors[0];
}

/** The blocks of one file. A note beside the blocks says which of them stands where. */
class FileCopy {
  readonly file: HubFile;
  readonly #tree: StoredTree;
  readonly #remote: RemoteFile;
  readonly #blocks: (string | undefined)[];
  /** Has read the blocks before `#hashed`. Null for a file that an earlier download has verified. */
  #hash: Hash | null;
  #hashed = 0;
  #hashing = Promise.resolve();

  constructor(tree: StoredTree, access: HubAccess, file: HubFile) {
    this.file = file;
    this.#tree = tree;
    this.#remote = new RemoteFile(access, file);
    this.#blocks = Array.from({ length: Math.ceil(file.size / BLOCK_BYTES) });
    this.#hash = this.#beginHash();
  }

  /** Takes the blocks that this node has: from an interrupted call, from its store, or from an unpacked data set. */
  async findBlocks(
    known: readonly string[] | undefined,
    placed: PlacedBlocks,
    { signal, onBytes }: CallContext,
  ): Promise<void> {
    for (const index of this.#blocks.keys()) {
      signal.throwIfAborted();
      const digest = known?.[index] ?? readDisposable(this.#note(index), (text) => text);
      if (digest === undefined || !isBlockDigest(digest)) continue;
      if (!this.#tree.adopt(digest)) {
        const block = await placed.read(digest);
        if (block === null) continue;
        await this.#tree.receive(block, digest).finally(() => releaseBuffer(block));
      }
      this.#blocks[index] = digest;
      onBytes(this.#measure(index));
    }
    if (known !== undefined && this.countMissing() === 0) this.#hash = null;
  }

  countMissing(): number {
    return this.#blocks.filter((digest) => digest === undefined).length;
  }

  listBlocks(): readonly string[] {
    return this.#blocks.filter((digest) => digest !== undefined);
  }

  /** A task for each run of missing blocks, of at most this length. */
  planRanges(blocksMax: number, context: CallContext): readonly (() => Promise<void>)[] {
    const ranges: { readonly first: number; end: number }[] = [];
    for (const [index, digest] of this.#blocks.entries()) {
      if (digest !== undefined) continue;
      const last = ranges.at(-1);
      if (last?.end === index && index - last.first < blocksMax) last.end += 1;
      else ranges.push({ first: index, end: index + 1 });
    }
    return ranges.map(
      ({ first, end }) =>
        () =>
          this.#download(first, end, context),
    );
  }

  /** Once no block is missing: whether the file has its checksum. If not, all of its blocks are missing again. */
  async verify(): Promise<boolean> {
    await this.#hashMore();
    if (this.#hash === null || this.#hash.digest("hex") === this.file.checksum) return true;
    for (const index of this.#blocks.keys()) writeDisposable(this.#note(index), "");
    this.#blocks.fill(undefined);
    [this.#hash, this.#hashed] = [this.#beginHash(), 0];
    return false;
  }

  async #download(first: number, end: number, { signal, onBytes }: CallContext): Promise<void> {
    const buffer = takeBuffer();
    let [index, used] = [first, 0];
    const endByte = Math.min(end * BLOCK_BYTES, this.file.size);
    for await (const chunk of this.#remote.read(first * BLOCK_BYTES, endByte, signal)) {
      onBytes(chunk.length);
      for (let at = 0; at < chunk.length;) {
        const copied = chunk.copy(buffer, used, at);
        [at, used] = [at + copied, used + copied];
        if (used < this.#measure(index)) continue;
        await this.#store(index, buffer.subarray(0, used));
        [index, used] = [index + 1, 0];
      }
    }
    releaseBuffer(buffer);
    // The connection goes on meanwhile. `verify` gets any error.
    this.#hashMore().catch(() => undefined);
  }

  async #store(index: number, block: Buffer): Promise<void> {
    const digest = digestBlock(block, "blake3");
    if (!this.#tree.adopt(digest)) await this.#tree.receive(block, digest);
    writeDisposable(this.#note(index), digest);
    this.#blocks[index] = digest;
  }

  /** Reads the blocks from the disk, as far as they follow each other without a gap. */
  #hashMore(): Promise<void> {
    return (this.#hashing = this.#hashing.then(async () => {
      for (
        let digest;
        this.#hash !== null && (digest = this.#blocks[this.#hashed]) !== undefined;
        this.#hashed++
      ) {
        const block = await this.#tree.readUnchecked(digest);
        this.#hash.update(block);
        releaseBuffer(block);
      }
    }));
  }

  #beginHash(): Hash {
    const { checksum, size } = this.file;
    return checksum.length === 40 ? createHash("sha1").update(`blob ${size}\0`) : createHash("sha256");
  }

  #measure(index: number): number {
    return Math.min(BLOCK_BYTES, this.file.size - index * BLOCK_BYTES);
  }

  #note(index: number): string {
    return join(this.#tree.folder, `${this.file.checksum}.${index}`);
  }
}
