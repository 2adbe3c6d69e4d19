import { shareThread } from "../../../runtime/turns.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { isBlockDigest } from "../../../transfer/digest.ts";
import { BLOCK_BYTES } from "../../../transfer/manifest.ts";
import type { TransferStream } from "../../../transfer/stream.ts";
import { needSpace, StoredTree } from "../trees/block-store.ts";
import { PlacedBlocks, type PlannedFolder, type Extent } from "../trees/placed-blocks.ts";
import { BlockSources, forEachBlock, isInLane } from "./block-sources.ts";
import type { Fetch } from "./fetch-tree.ts";

export interface Fill extends Pick<Fetch, "id" | "upstream" | "lane"> {
  /** As in `PlannedFile`; `id` is that tree. */
  readonly part?: number;
  /** As in `PlannedFolder.write`. */
  readonly isReadNext?: boolean;
  /** The files are a cache, and leave some of the disk to jobs. */
  readonly isCache?: boolean;
}

interface Wanted {
  readonly extents: Extent[];
  /** Those that are not of whole files. */
  readonly unwritten: Extent[];
  /** Those that may have their bytes. */
  readonly reused: Set<Extent>;
  isForStore: boolean;
  isForGang: boolean;
}

/**
 * Writes the blocks of planned files into place: from this node's disk if it has them, or else as they arrive. A second call goes on
 * where the first has ended.
 *
 * @throws DamagedBlock as `fetchTree`
 */
export async function fillFiles(
  planned: PlannedFolder,
  fill: Fill,
  streams: readonly TransferStream[],
  onBytes: (bytes: number) => void,
): Promise<void> {
  const { tree } = planned;
  const [sources, placed] = [new BlockSources(streams, fill.upstream), new PlacedBlocks(tree.store)];
  const pool = new StoredTree(tree.store, null);
  const held = new StoredTree(tree.store, fill.id);
  const isRight = async (digest: string, extent: Extent): Promise<boolean> => {
    const block = await planned.read(digest, [extent]);
    if (block !== null) releaseBuffer(block);
    return block !== null;
  };
  await forEachBlock(
    (await findWanted(planned, fill)).entries(),
    async ([digest, { extents, unwritten, reused, isForStore, isForGang }], slot) => {
      if (planned.has(digest, fill.part ?? 0)) return;
      const empty: Extent[] = [];
      for (const extent of unwritten)
        if (!reused.has(extent) || !(await isRight(digest, extent))) empty.push(extent);
      let bytes = countBytes(extents);
      if (empty.length > 0 || isForStore) {
        const block =
          pool.readIfIntact(digest) ??
          (await placed.read(digest)) ??
          (await sources.get(digest, slot, isForGang));
        if (fill.isCache) needSpace(tree.folder, countBytes(empty));
        if (held.isDamaged(digest)) await held.receive(block, digest);
        if (isForStore && !tree.adopt(digest)) await tree.receive(block, digest);
        await planned.write(block, empty, fill.isReadNext === true);
        bytes ||= block.length;
        releaseBuffer(block);
      }
      planned.note(digest, fill.part ?? 0, extents);
      onBytes(bytes);
    },
  );
}

function countBytes(extents: readonly Extent[]): number {
  return extents.reduce((sum, extent) => sum + extent[4], 0);
}

async function findWanted(
  planned: PlannedFolder,
  { part = 0, lane }: Fill,
): Promise<ReadonlyMap<string, Wanted>> {
  const wanted = new Map<string, Wanted>();
  for (const file of planned.files()) {
    const { path, size, blocks, offset = 0, ino, isReused, isWhole, isOwn } = file;
    await shareThread();
    for (const [index, digest] of (file.part ?? 0) === part ? blocks.entries() : []) {
      if (!isBlockDigest(digest)) throw new Error(`${JSON.stringify(digest)} is not a digest`);
      const position = index * BLOCK_BYTES;
      if (!isInLane(digest, lane) || position >= size) continue;
      const block = wanted.get(digest) ?? {
        extents: [],
        unwritten: [],
        reused: new Set(),
        isForStore: false,
        isForGang: false,
      };
      wanted.set(digest, block);
      block.isForGang ||= !isOwn;
      block.isForStore ||= ino === undefined;
      if (ino === undefined) continue;
      const extent = [path, ino, position, offset, Math.min(BLOCK_BYTES, size - position)] as const;
      block.extents.push(extent);
      if (!isWhole) block.unwritten.push(extent);
      if (isReused) block.reused.add(extent);
    }
  }
  return wanted;
}
