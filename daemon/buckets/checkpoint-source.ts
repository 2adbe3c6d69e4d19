import { SHARED_BYTES_MAX } from "../../transfer/block-cutter.ts";
import { digestBlock } from "../../transfer/digest.ts";
import { decodeManifest, type Entry, type Root } from "../../transfer/manifest.ts";
import type { ExportSource, SourceEntry } from "./export-copy.ts";

/** Neighbouring small files are in the blocks of several snapshots. */
const CACHED_BLOCKS_MAX = 16;

/** @param getBlock gives a checked block of one of the checkpoint's parts, in a buffer from `takeBuffer` */
export async function openCheckpoint(
  id: string,
  getBlock: (digest: string, part: number) => Promise<Buffer>,
): Promise<ExportSource> {
  const root = JSON.parse((await getBlock(id, 0)).toString()) as Root;
  const manifest = await Array.fromAsync(root.manifest, (digest) => getBlock(digest, 0));
  const cached = new Map<string, Promise<Buffer>>();
  const getShared = (digest: string, part: number): Promise<Buffer> => {
    const block = cached.get(digest) ?? getBlock(digest, part);
    cached.set(digest, block);
    for (const oldest of cached.keys()) if (cached.size > CACHED_BLOCKS_MAX) cached.delete(oldest);
    return block;
  };
  const entries = decodeManifest<Entry & { readonly part?: number }>(manifest).map((entry): SourceEntry => {
    if (entry.kind !== "file") return entry;
    const { size, blocks, offset = 0, part = 0 } = entry;
    if (size > SHARED_BYTES_MAX)
      return { ...entry, readBlock: (index) => getBlock(blocks[index] ?? "", part) };
    const readBlock = async (): Promise<Buffer> => {
      const shared = await getShared(blocks[0] ?? "", part);
      return Buffer.from(shared.subarray(offset, offset + size));
    };
    return { ...entry, blocks: [], readBlock };
  });
  return { entries: await Array.fromAsync(entries, addDigest), faults: [] };
}

/** A small file's digest lets a later try skip it. The upload reports a file that cannot be read. */
async function addDigest(entry: SourceEntry): Promise<SourceEntry> {
  if (entry.kind !== "file" || entry.size === 0 || entry.blocks.length > 0) return entry;
  return entry.readBlock(0).then(
    (bytes) => ({ ...entry, blocks: [digestBlock(bytes, "blake3")] }),
    () => entry,
  );
}
