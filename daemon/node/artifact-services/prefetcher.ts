import { status } from "@grpc/grpc-js";
import { statfs } from "node:fs/promises";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { PrefetchedFolder__Output } from "../../../proto/gen/gpumesh/v1/PrefetchedFolder.ts";
import type { PrefetchedImage__Output } from "../../../proto/gen/gpumesh/v1/PrefetchedImage.ts";
import type { PrefetchedTree__Output } from "../../../proto/gen/gpumesh/v1/PrefetchedTree.ts";
import type { PrefetchRequest__Output } from "../../../proto/gen/gpumesh/v1/PrefetchRequest.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { DataSets } from "../../agent/staging/data-sets.ts";
import { FREE_SHARE_MIN, PREFETCHED, PREFETCHED_MS } from "../../artifacts/cache.ts";
import { ProgressMeter } from "../../artifacts/progress.ts";
import { isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import type { PulledImages } from "../../executor/containers/pulled-images.ts";
import { CallError } from "../../mesh/call-error.ts";
import { abortedBy } from "../../mesh/server-streams.ts";

const PROGRESS_EVERY_MS = 500;

export interface PrefetcherOptions {
  readonly transfers: Transfers;
  readonly dataSets: DataSets;
  readonly images: PulledImages;
  /** Any folder on the disk of the blocks and data sets. */
  readonly scratch: string;
  /** As in `NodePaths`: whether private data sets are closed to other jobs. */
  readonly hasDataMounts: boolean;
  /** Whether an attempt of the job is on this node, and has not started. */
  readonly isPreparing: (job: number) => boolean;
}

interface Progress {
  readonly signal: AbortSignal;
  readonly onText: (text: string) => void;
}

/** Fetches what a job needs before the job is placed on this node. It starts nothing of the job, and all that it stores is a cache. */
export class Prefetcher {
  readonly #options: PrefetcherOptions;
  /** The bytes that earlier calls have stored, by the ids of their trees. A further call needs no space for those. */
  readonly #stored = new Map<string, { bytes: number; readonly atMs: number }>();
  #diskIsShort = new AbortController();

  constructor(options: PrefetcherOptions) {
    this.#options = options;
  }

  /** @throws CallError UNAVAILABLE if another try may soon do better, ABORTED if a pull has begun and yielded */
  async fetch({ jobId, trees, folder, image }: PrefetchRequest__Output, progress: Progress): Promise<void> {
    const [linkIsBusy, diskIsShort] = [
      this.#options.transfers.incoming.whileIdle(),
      this.#diskIsShort.signal,
    ];
    const signal = AbortSignal.any([progress.signal, diskIsShort, ...(image ? [] : [linkIsBusy])]);
    if (linkIsBusy.aborted) throw new CallError(status.UNAVAILABLE, errorMessage(linkIsBusy.reason));
    try {
      if (image !== null) await this.#pull(jobId, image, linkIsBusy, { ...progress, signal });
      else if (folder === null) await this.#fetchBlocks(jobId, trees, { ...progress, signal });
      else for (const tree of trees) await this.#unpack(tree, folder, { ...progress, signal });
    } catch (error) {
      if (error instanceof CallError) throw error;
      if (image !== null && error === linkIsBusy.reason)
        throw new CallError(status.ABORTED, errorMessage(error));
      const isPermanent = image !== null || diskIsShort.aborted || isDiskFull(error);
      const why = errorMessage(signal.aborted ? signal.reason : error);
      throw new CallError(isPermanent ? status.FAILED_PRECONDITION : status.UNAVAILABLE, why);
    }
  }

  /** Deletes the blocks that the leader no longer asks for. While the disk is short of space, it deletes all, and stops. */
  readonly collect = async (isDiskShort: boolean): Promise<void> => {
    const { transfers, isPreparing } = this.#options;
    if (isDiskShort) {
      this.#diskIsShort.abort(new Error("its disk is short of space"));
      this.#diskIsShort = new AbortController();
    }
    for (const [key, { atMs }] of this.#stored)
      if (isDiskShort || performance.now() - atMs > PREFETCHED_MS) this.#stored.delete(key);
    const names = (await transfers.trees()).filter((name) => name.startsWith(PREFETCHED));
    if (names.length === 0) return;
    const uses = await transfers.lastUses();
    const isOver = (name: string): boolean =>
      Date.now() - (uses.get(name) ?? Infinity) > PREFETCHED_MS &&
      !isPreparing(Number(name.slice(PREFETCHED.length)));
    await transfers.discard(isDiskShort ? names : names.filter(isOver));
  };

  async #fetchBlocks(
    job: number,
    trees: readonly PrefetchedTree__Output[],
    progress: Progress,
  ): Promise<void> {
    const { transfers } = this.#options;
    const name = `${PREFETCHED}${job}`;
    const context = await this.#begin(trees, progress);
    for (const { id, bytes, nodes } of trees)
      await transfers.fetch({ id, bytes, from: nodes, name, nameThere: id, isPrefetch: true }, context);
  }

  async #unpack(
    tree: PrefetchedTree__Output,
    folder: PrefetchedFolder__Output,
    progress: Progress,
  ): Promise<void> {
    const { dataSets, hasDataMounts } = this.#options;
    const { name, owner, gang, isPrivate } = folder;
    if (isPrivate && !hasDataMounts)
      throw new CallError(status.FAILED_PRECONDITION, "it cannot close a private data set to other jobs");
    const { signal, onBytes } = await this.#begin(dataSets.has(tree.id) ? [] : [tree], progress);
    const access = owner === "" ? { isPrivate } : { owner };
    const readiness = await dataSets.prefetch(
      { name, content: { ...tree, tree: true }, gang, onBytes, ...access },
      signal,
    );
    signal.throwIfAborted();
    if (readiness.kind === "refused")
      throw new CallError(
        readiness.outage ? status.UNAVAILABLE : status.FAILED_PRECONDITION,
        readiness.reason,
      );
  }

  /** Checks that the disk has space for these trees, and returns the context for their transfer. */
  async #begin(trees: readonly PrefetchedTree__Output[], { signal, onText }: Progress) {
    const allBytes = trees.reduce((sum, { bytes }) => sum + bytes, 0);
    const key = trees.map(({ id }) => id).join();
    const stored = { bytes: this.#stored.get(key)?.bytes ?? 0, atMs: performance.now() };
    if (allBytes > 0) await mustHaveSpace(this.#options.scratch, allBytes, stored.bytes);
    this.#stored.set(key, stored);
    const meter = new ProgressMeter(allBytes - stored.bytes);
    const onBytes = (more: number): void => {
      stored.bytes = Math.min(allBytes, stored.bytes + more);
      meter.add(more);
      onText(meter.text);
    };
    return { signal, onBytes };
  }

  async #pull(
    job: number,
    image: PrefetchedImage__Output,
    linkIsBusy: AbortSignal,
    progress: Progress,
  ): Promise<void> {
    const { images, transfers, isPreparing } = this.#options;
    if (transfers.isLimited) throw new Error("the container engine would not keep to its --transfer-limit");
    const yielding = new AbortController();
    // The job itself is about to join the pull.
    const yieldLink = (): void => void (isPreparing(job) || yielding.abort(linkIsBusy.reason));
    linkIsBusy.addEventListener("abort", yieldLink);
    const { name, digest, alwaysPulls, username, password } = image;
    const login = username === "" ? undefined : { username, password };
    const { prefetchImage } = await import("../../executor/containers/engine.ts");
    await prefetchImage(
      { name, digest: digest || undefined, alwaysPulls, login },
      {
        mustHaveSpace,
        onPull: progress.onText,
        onPulled: (id) => images.addPrefetched(id, login),
      },
      AbortSignal.any([progress.signal, yielding.signal]),
    ).finally(() => linkIsBusy.removeEventListener("abort", yieldLink));
  }
}

/** The job needs as much again at its start. And the collector must have no reason to evict another cache for it. */
async function mustHaveSpace(folder: string, bytes: number, storedBytes = 0): Promise<void> {
  const { bavail, blocks, bsize } = await statfs(folder);
  const freeBytes = bavail * bsize;
  const wantedBytes = bytes - storedBytes + Math.max(bytes, FREE_SHARE_MIN * blocks * bsize);
  if (freeBytes < wantedBytes)
    throw new CallError(
      status.RESOURCE_EXHAUSTED,
      `its disk has ${formatBytes(freeBytes)} free, and would need ${formatBytes(Math.ceil(wantedBytes))}`,
    );
}

/** The leader's call. Its progress is written at most twice a second. */
export function prefetchCall(prefetcher: Prefetcher): PeerHandlers["Prefetch"] {
  return (call) => {
    let writtenAtMs = -Infinity;
    const onText = (text: string): void => {
      if (performance.now() - writtenAtMs < PROGRESS_EVERY_MS) return;
      writtenAtMs = performance.now();
      call.write({ text });
    };
    prefetcher.fetch(call.request, { signal: abortedBy(call), onText }).then(
      () => call.end(),
      (error: unknown) => call.emit("error", error),
    );
  };
}
