import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { shareThread } from "../../../runtime/turns.ts";
import { decompressBlock } from "../../../transfer/compression.ts";
import { hasDigest } from "../../../transfer/digest.ts";
import { NO_DATA } from "../../../transfer/frames.ts";
import { describeTooMany, TREE_FILES_MAX, type Root } from "../../../transfer/manifest.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { STALL_MS_MAX } from "../../../transfer/stream.ts";
import { Receipts } from "../receipts.ts";
import { DamagedBlock, StoredTree } from "../trees/block-store.ts";
import { Journal } from "../trees/journal.ts";
import { PlacedBlocks, PlannedFolder } from "../trees/placed-blocks.ts";
import type { Service } from "./grants.ts";
import type { TreeFiles } from "../trees/tree-files.ts";

/** The nodes of a gang begin to fetch within about this time of each other. */
const GANG_SPREAD_MS = 3_000;
const LOOK_EVERY_MS = 5;

/** Serves a tree's blocks, also from the folders into which this node has written them. @param isArriving whether it is doing so */
export function serveBlocks(tree: StoredTree, isArriving: () => boolean): Service {
  const beginsBy = performance.now() + GANG_SPREAD_MS;
  const [own, placed] = [new PlannedFolder(tree.store, basename(tree.folder)), new PlacedBlocks(tree.store)];
  return async (request) => {
    if (request.verb === "journal") return new Journal(tree, request.journal).read(request.offset);
    if (request.verb !== "get" && request.verb !== "check" && request.verb !== "await") return undefined;
    const { verb, digest } = request;
    const arrivesBy = performance.now() + STALL_MS_MAX / 2;
    if (verb === "await")
      while (
        !tree.has(digest) &&
        !own.has(digest) &&
        performance.now() < (isArriving() ? arrivesBy : beginsBy)
      )
        await sleep(LOOK_EVERY_MS);
    const block = verb === "check" ? tree.readIfIntact(digest) : await tree.readUnchecked(digest);
    if (block?.length) return block;
    const source = own.has(digest) ? own : placed;
    return (await source.read(digest)) ?? NO_DATA;
  };
}

/** Lists and reads a tree's files as `serveResults` does those of a job's folders. */
export function serveTreeFiles(files: TreeFiles): Service {
  let page = 0;
  return (request) => {
    if (request.verb === "read") return files.read(request.path, request.offset, request.length).data;
    if (request.verb !== "list") return request.verb === "manifest" ? NO_DATA : undefined;
    const listed = files.listStored(page++);
    return listed.length === 0 ? NO_DATA : Buffer.from(JSON.stringify(listed));
  };
}

export type UploadedRoot = Pick<Root, "owner" | "isCode">;

/** Takes a tree from a client. */
export class Upload {
  /** The digests of its files' blocks, once it is complete. */
  readonly fileBlocks = new Set<string>();
  readonly #store: string;
  readonly #tree: StoredTree;
  readonly #receipts: Receipts;
  #manifest: readonly string[] | null = null;

  constructor(store: string, name: string, receipts = new Receipts(undefined), freeBytesMin = 0) {
    this.#receipts = receipts;
    this.#store = store;
    this.#tree = new StoredTree(store, name, freeBytesMin);
  }

  readonly service: Service = async (request, data) => {
    if (request.verb === "finish") {
      this.#manifest = JSON.parse(data.toString()) as readonly string[];
      return NO_DATA;
    }
    if (request.verb !== "has" && request.verb !== "put") return undefined;
    const { verb, digest } = request;
    const tree = this.#tree.create();
    // The id of a tree is no secret, and its root block would give away the digests of all its other blocks.
    if (verb === "has")
      return this.#receipts.has(digest) &&
        !new StoredTree(this.#store, digest).has(digest) &&
        tree.adopt(digest)
        ? Buffer.of(1)
        : NO_DATA;
    const block = request.isCompressed === true ? decompressBlock(data) : data;
    if (!hasDigest(block, digest))
      throw new Interrupted(`block ${digest.slice(0, 12)} arrived with a wrong hash`);
    if (!tree.adopt(digest)) await tree.receive(block, digest);
    this.#receipts.add(digest);
    return NO_DATA;
  };

  /** Checks that the tree is whole, and writes its root. `bytes` is the size of its files. */
  async complete(root: UploadedRoot): Promise<{ readonly id: string; readonly bytes: number }> {
    if (this.#manifest === null) throw new Interrupted("the upload was interrupted");
    const tree = this.#tree.create();
    const id = tree.writeRoot({ manifest: this.#manifest, ...root });
    let [bytes, files, folders] = [0, 0, 0];
    for (const entry of tree.entries(id)) {
      await shareThread();
      if ((entry.kind === "folder" ? ++folders : ++files) > TREE_FILES_MAX)
        throw new Error(describeTooMany("the upload", files > folders ? "files" : "folders"));
      if (entry.kind !== "file") continue;
      bytes += entry.size;
      for (const digest of entry.blocks) this.fileBlocks.add(digest);
    }
    for (const digest of this.fileBlocks) {
      await shareThread();
      if (!tree.has(digest)) throw new DamagedBlock(`block ${digest.slice(0, 12)} was not uploaded`);
    }
    this.#receipts.add(id);
    return { id, bytes };
  }
}
