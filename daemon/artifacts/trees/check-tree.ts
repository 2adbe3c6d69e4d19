import { hasErrorCode } from "../../../runtime/errors.ts";
import { shareThread } from "../../../runtime/turns.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { pauseAfterVerifying } from "../verify-rate.ts";
import { DamagedBlock, StoredTree } from "./block-store.ts";
import { PlacedBlocks } from "./placed-blocks.ts";

/** As `CopyCheck`. */
export async function checkTree(
  store: string,
  id: string,
  verify: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const tree = new StoredTree(store, id);
  const placed = new PlacedBlocks(store);
  const digests = new Set<string>();
  let isWhole = true;
  const noteDamage = (error: unknown): void => {
    if (!(error instanceof DamagedBlock) && !hasErrorCode(error, "EIO", "ENOENT")) throw error;
    isWhole = false;
  };
  try {
    for (const digest of tree.fileBlocks(id)) {
      await shareThread();
      digests.add(digest);
    }
  } catch (error) {
    noteDamage(error);
  }
  // It goes on after a damaged block, so that the repair fetches all of them.
  for (const digest of digests)
    try {
      await shareThread();
      // A cache that the mesh has to count on becomes a copy.
      const cached = tree.has(digest) || tree.adopt(digest) ? null : await placed.read(digest);
      if (cached !== null) await tree.receive(cached, digest);
      if (!tree.has(digest)) isWhole = false;
      else if (verify) {
        const block = tree.read(digest);
        releaseBuffer(block);
        await pauseAfterVerifying(block.length, signal);
      }
    } catch (error) {
      noteDamage(error);
    }
  return isWhole;
}
