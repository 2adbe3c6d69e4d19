import { joinPieces, toBlock, type Block } from "./block-cutter.ts";
import { releaseBuffer } from "./buffers.ts";
import { compressBlock } from "./compression.ts";
import { DigestCache } from "./digest-cache.ts";
import { loadBlake3, type HashName } from "./digest.ts";
import { FolderReader, type FileGroup, type TreeFile } from "./folder-reader.ts";
import { BLOCK_BYTES, byPath, ManifestWriter, TREE_FILES_MAX, type Entry } from "./manifest.ts";
import { WINDOW_BYTES, type TransferStream } from "./stream.ts";

/** Each block takes two round trips. */
const BLOCKS_AT_ONCE = (2 * WINDOW_BYTES) / BLOCK_BYTES;

type Stream = Pick<TransferStream, "request">;

export interface UploadOptions {
  readonly hash?: HashName;
  /** Blocks that shrink are sent compressed. */
  readonly compresses?: boolean;
  /** Of the `DigestCache`. */
  readonly cacheFolder?: string | undefined;
  /** The node has so many more bytes of the files, for which so many were sent. */
  readonly onStored: (fileBytes: number, wireBytes: number) => void;
}

/** Sends the blocks that the node lacks, and then the manifest. */
export async function uploadTree(
  stream: Stream,
  folder: string,
  files: readonly TreeFile[],
  { hash = "sha256", compresses = false, cacheFolder, onStored }: UploadOptions,
): Promise<void> {
  if (hash === "blake3") await loadBlake3();
  const cache = new DigestCache(cacheFolder, folder, hash);
  const reader = new FolderReader(folder, hash, cache);
  const unread: FileGroup[] = [];
  for (const { group, digests, replies } of await askForCached(stream, reader.groups(files), cache)) {
    const isStored = digests !== undefined && (await Promise.all(replies)).every(({ length }) => length > 0);
    if (isStored) onStored(reader.addUnchanged(group, digests), 0);
    else unread.push(group);
  }
  async function* blocks(failed: AbortSignal): AsyncGenerator<Block, void> {
    for (const group of unread) yield* reader.read(group, failed);
  }
  await sendBlocks(stream, blocks, { compresses, onStored }).finally(() => cache.save());
  await sendManifest(stream, reader.entries, onStored);
}

/** The same for bytes that are in no folder. Each of their blocks becomes a numbered file of the tree. */
export async function uploadPieces(
  stream: Stream,
  pieces: AsyncIterable<Uint8Array>,
  options: UploadOptions,
): Promise<void> {
  if (options.hash === "blake3") await loadBlake3();
  const entries: Entry[] = [];
  async function* blocks(): AsyncGenerator<Block, void> {
    for await (const data of joinPieces(pieces)) {
      const block = toBlock(data, options.hash);
      const path = String(entries.length).padStart(String(TREE_FILES_MAX).length, "0");
      entries.push({
        path,
        kind: "file",
        mode: 0o644,
        mtimeMs: 0,
        size: data.length,
        blocks: [block.digest],
      });
      yield block;
    }
  }
  await sendBlocks(stream, blocks, options);
  await sendManifest(stream, entries, options.onStored);
}

async function sendManifest(
  stream: Stream,
  entries: readonly Entry[],
  onStored: UploadOptions["onStored"],
): Promise<void> {
  const manifest = new ManifestWriter(toBlock).end(entries.toSorted(byPath));
  await sendBlocks(stream, () => manifest.values(), { onStored: (_, wireBytes) => onStored(0, wireBytes) });
  await stream.request({ verb: "finish" }, Buffer.from(JSON.stringify(manifest.map(({ digest }) => digest))));
}

/** Asks whether the node has the blocks of unchanged files, all in one round trip. */
async function askForCached(stream: Stream, groups: AsyncIterable<FileGroup>, cache: DigestCache) {
  const asked = [];
  for await (const group of groups) {
    const digests = cache.find(group);
    const replies = (digests ?? []).map((digest) => stream.request({ verb: "has", digest }));
    asked.push({ group, digests, replies });
  }
  return asked;
}

/** @param open gets a signal of the first failure, because all lanes may already have asked for their next block */
async function sendBlocks(
  stream: Stream,
  open: (failed: AbortSignal) => IterableIterator<Block> | AsyncIterableIterator<Block>,
  { compresses, onStored }: Pick<UploadOptions, "compresses" | "onStored">,
): Promise<void> {
  const put = async ({ digest, data }: Block): Promise<number> => {
    const compressed = compresses === true ? await compressBlock(data) : null;
    await stream.request({ verb: "put", digest, isCompressed: compressed !== null }, compressed ?? data);
    return (compressed ?? data).length;
  };
  const send = async (block: Block): Promise<void> => {
    const isNew = (await stream.request({ verb: "has", digest: block.digest })).length === 0;
    onStored(block.data.length, isNew ? await put(block) : 0);
    releaseBuffer(block.data);
  };
  const failure = new AbortController();
  const blocks = open(failure.signal);
  const lane = async (): Promise<void> => {
    for await (const block of blocks) {
      await send(block).catch((error: unknown) => failure.abort(error));
      failure.signal.throwIfAborted();
    }
  };
  await Promise.all(Array.from({ length: BLOCKS_AT_ONCE }, lane));
}
