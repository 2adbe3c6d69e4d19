import { hasErrorCode } from "../../../runtime/errors.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { shareThread } from "../../workers/worker-calls.ts";
import { pauseAfterVerifying } from "../verify-rate.ts";
import { DamagedBlock, StoredTree } from "./block-store.ts";

/** As `CopyCheck`. */
export async function checkTree(
  store: string,
  id: string,
  verify: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const tree = new StoredTree(store, id);
  const digests = new Set<string>();
  let isWhole = true;
  const noteDamage = (error: unknown): void => {
    if (!(error instanceof DamagedBlock) && !hasErrorCode(error, "EIO", "ENOENT")) throw error;
    isWhole = false;
  };
  try {
    for (const entry of tree.entries(id)) {
      await shareThread();
      if (entry.kind === "file") for (const digest of entry.blocks) digests.add(digest);
    }
  } catch (error) {
    noteDamage(error);
  }
  // It goes on after a damaged block, so that the repair fetches all of them.
  for (const digest of digests)
    try {
      await shareThread();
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
