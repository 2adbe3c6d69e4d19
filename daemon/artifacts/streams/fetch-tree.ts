import { releaseBuffer } from "../../../transfer/buffers.ts";
import { Interrupted, toFault } from "../../../transfer/faults.ts";
import { BLOCK_BYTES, digestBlock } from "../../../transfer/manifest.ts";
import { WINDOW_BYTES, type TransferStream } from "../../../transfer/stream.ts";
import { DamagedBlock, type StoredTree } from "../trees/block-store.ts";
import { shareThread } from "../../workers/worker-calls.ts";

export interface Fetch {
  readonly id: string;
  /** Leaves out the blocks of the files. */
  readonly manifestOnly?: boolean;
  /** The node does not become a holder, so the blocks need not outlast a power failure. */
  readonly isCache?: boolean;
  /** A source that fetches the tree at the same time. It is asked first, to spare the holders. */
  readonly upstream?: string | undefined;
}

/**
 * Gets the blocks of a tree that this node lacks, each from any source that has it. A second call goes on where the first
 * has ended.
 *
 * @throws DamagedBlock if all holders answer, and none has some block intact
 */
export async function fetchTree(
  tree: StoredTree,
  { id, manifestOnly, isCache, upstream }: Fetch,
  sources: readonly TransferStream[],
  onBytes: (bytes: number) => void,
): Promise<void> {
  const first = sources.find(({ node }) => node === upstream);
  const holders = sources.filter((source) => source !== first);
  const faults = new Map<TransferStream, string>();
  const ask = async (
    source: TransferStream,
    verb: "get" | "check" | "await",
    digest: string,
  ): Promise<boolean> => {
    const block = await source.request({ verb, digest }).catch((error: unknown) => {
      if (source !== first) faults.set(source, toFault(error).message);
      return null;
    });
    if (!block?.length) return false;
    if (digestBlock(block) !== digest) return verb !== "check" && ask(source, "check", digest);
    await tree.receive(block, digest);
    onBytes(block.length);
    releaseBuffer(block);
    return true;
  };
  const whyMissing = (digest: string): Error => {
    if (faults.size > 0) return new Interrupted([...faults.values()].join("; "));
    const nodes = holders.map(({ node }) => node).join(", ") || "this node";
    return new DamagedBlock(`block ${digest.slice(0, 12)} is damaged or missing on ${nodes}`);
  };
  const fetchAll = async (digests: Iterable<string>): Promise<void> => {
    const waiting = new Set(digests).values();
    const lane = async (_: unknown, number: number): Promise<void> => {
      // A source that had the last block of this lane probably has the next one too.
      let turn = number;
      for (const digest of waiting) {
        await shareThread();
        if (tree.adopt(digest) || (first && (await ask(first, "await", digest)))) continue;
        for (let asked = 0; ; asked++, turn++) {
          const source = holders[turn % holders.length];
          if (source === undefined || asked === holders.length) throw whyMissing(digest);
          if (await ask(source, "get", digest)) break;
        }
      }
    };
    await Promise.all(Array.from({ length: WINDOW_BYTES / BLOCK_BYTES }, lane));
  };
  await fetchAll([id]);
  await fetchAll(tree.root(id).manifest);
  if (manifestOnly === true) return;
  await fetchAll(tree.entries(id).flatMap((entry) => (entry.kind === "file" ? entry.blocks : [])));
  if (isCache !== true) await tree.sync();
}
