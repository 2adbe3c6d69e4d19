import { DamagedBlock, digestBlock, type StoredTree } from "../trees/block-store.ts";
import type { BlockStream } from "./block-stream.ts";

/** Requests on their way at once: 32 MiB fill a link of 5 Gbit/s with a delay of 50 ms. */
const REQUESTS_AT_ONCE = 8;

export interface Fetch {
  readonly id: string;
  /** Leaves out the blocks of the files. */
  readonly manifestOnly?: boolean;
}

/**
 * Gets the blocks of a tree that this node lacks, each from any source that has it. A second call goes on where the first
 * has ended.
 *
 * @throws DamagedBlock if all sources answer, and none has some block intact
 */
export async function fetchTree(
  tree: StoredTree,
  { id, manifestOnly }: Fetch,
  sources: readonly BlockStream[],
  onBytes: (bytes: number) => void,
): Promise<void> {
  const fetchFrom = async (source: BlockStream, digest: string): Promise<boolean> => {
    const keep = (block: Buffer | null): "kept" | "absent" | "damaged" => {
      if (block === null) return "absent";
      if (digestBlock(block) !== digest) return "damaged";
      tree.write(block, digest);
      onBytes(block.length);
      return "kept";
    };
    const first = await source.request("get", digest, keep);
    return (first === "damaged" ? await source.request("check", digest, keep) : first) === "kept";
  };
  const fetchAll = async (digests: Iterable<string>): Promise<void> => {
    const waiting = new Set(digests).values();
    const lane = async (_: unknown, number: number): Promise<void> => {
      // A source that had the last block of this lane probably has the next one too.
      let turn = number;
      for (const digest of waiting)
        for (let asked = 0, isHere = tree.adopt(digest); !isHere; asked++) {
          const source = sources[turn % sources.length];
          if (source === undefined || asked === sources.length) throw whyMissing(digest, sources);
          isHere = await fetchFrom(source, digest);
          if (!isHere) turn += 1;
        }
    };
    await Promise.all(Array.from({ length: REQUESTS_AT_ONCE }, lane));
  };
  await fetchAll([id]);
  await fetchAll(tree.manifestBlocks(id));
  if (manifestOnly === true) return;
  await fetchAll(tree.entries(id).flatMap((entry) => (entry.kind === "file" ? entry.blocks : [])));
  await tree.sync();
}

function whyMissing(digest: string, sources: readonly BlockStream[]): Error {
  const faults = sources.flatMap(({ node, fault }) => (fault === null ? [] : `node ${node}: ${fault}`));
  if (faults.length > 0) return new Error(faults.join("; "));
  const nodes = sources.map(({ node }) => node).join(", ") || "this node";
  return new DamagedBlock(`block ${digest.slice(0, 12)} is damaged or missing on ${nodes}`);
}
