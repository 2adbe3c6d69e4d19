import { setMaxListeners } from "node:events";
import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { SnapshotStatus__Output } from "../../../proto/gen/gpumesh/v1/SnapshotStatus.ts";
import { resultsKey } from "../../../model/job/results.ts";
import { entryKey, type AssignedEntry } from "../../agent/ledger.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { PREFETCHED } from "../../artifacts/cache.ts";
import { PLACED } from "../../artifacts/trees/placed-blocks.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import { GangSilence } from "../gang/gang-silence.ts";
import { GangSnapshots, lookEveryMs } from "../gang/gang-snapshots.ts";
import { WatchedDirectory } from "./watched-directory.ts";
import type { CheckpointsOptions } from "../checkpoints-options.ts";

/** How often a node asks whether the last snapshot is done, for each look of the first node. */
const STATUS_CALLS_A_LOOK = 3;
const STATUS_MS_MAX = 4_000;

interface Watch {
  readonly directory: WatchedDirectory;
  readonly over: AbortController;
  hasBegun?: true;
  /** On the first node, from the start of the ranks until the last snapshot. */
  gang: { readonly snapshots: GangSnapshots; readonly done: Promise<void> } | null;
}

/** The checkpoint directories on this node's own disk, of which their gangs take snapshots. */
export class ReplicatedDirectories {
  readonly #options: CheckpointsOptions;
  /** By attempt, such as `12.1`. */
  readonly #watches = new Map<string, Watch>();
  /** Attempts that an earlier daemon has started. Their watch may begin only when their ranks have ended. */
  readonly #adopted = new Set<string>();

  constructor(options: CheckpointsOptions) {
    this.#options = options;
    options.ending.addEventListener("abort", () => {
      for (const attempt of this.#watches.keys()) this.#close(attempt);
    });
  }

  open(place: CheckpointLocation): WatchedDirectory {
    return this.#watch(place).directory;
  }

  find(attempt: string): WatchedDirectory | undefined {
    return this.#watches.get(attempt)?.directory;
  }

  adopt(entry: AssignedEntry): void {
    if (entry.kind === "started") this.#adopted.add(entryKey(entry));
  }

  watch(place: CheckpointLocation): void {
    const watch = this.#watch(place);
    // All nodes have restored by now. `finish` deletes it in any case.
    const restoredFrom = [entryKey(place.entry) + PLACED, `${PREFETCHED}${place.entry.job}`];
    if (place.entry.attempt.from && !watch.hasBegun)
      this.#options.transfers.discard(restoredFrom).catch(() => undefined);
    watch.hasBegun = true;
    if (place.entry.partIndex > 0 || watch.gang !== null) return;
    const snapshots = new GangSnapshots(this.#options, watch.directory, watch.over.signal);
    watch.gang = { snapshots, done: snapshots.run() };
  }

  /** Another node has fetched so many more bytes of this tree, which may be a snapshot such as `12.1.5`. */
  noteSent(tree: string, bytes: number): void {
    this.find(tree.split(".", 2).join("."))?.noteSent(bytes);
  }

  needs(tree: string): boolean {
    return [...this.#watches].some(
      ([attempt, { gang }]) => tree.startsWith(`${attempt}.`) || gang?.snapshots.needs(tree),
    );
  }

  async finish(place: CheckpointLocation, onStored: () => void): Promise<void> {
    const { entry } = place;
    const { transfers } = this.#options;
    const attempt = entryKey(entry);
    let trees: readonly string[];
    try {
      // Ranks that were killed during a pause may have a successor, which has chosen its checkpoint.
      const isGivenUp = entry.exits.some(({ endedBy }) => endedBy === "deadline");
      // This program cannot tell a whole save in the directory of such an attempt.
      const isReadable = !entry.attempt.cannotContinue;
      if (entry.kind === "started" && isReadable && !isGivenUp)
        await this.#awaitLastSnapshot(place, onStored);
      trees = (await transfers.trees()).filter((name) => name.startsWith(`${attempt}.`));
      if (trees.length > 0 && isReadable) await this.#recordCoverage(place);
    } finally {
      this.#close(attempt);
    }
    await transfers.discard(trees);
  }

  async #recordCoverage(place: CheckpointLocation): Promise<void> {
    const { coverage, self } = this.#options;
    const { entry, folder, attemptDir, user } = place;
    const files = await this.#watch(place).directory.covered();
    const id = resultsKey(entry.job, entry.attempt.number, self);
    if (files.length > 0)
      await coverage.write(id, { root: attemptDir, directory: relative(attemptDir, folder), user, files });
  }

  /** The first node needs all others until then. If one has gone, it stops trying, unless it has their blocks. */
  async #awaitLastSnapshot(place: CheckpointLocation, onStored: () => void): Promise<void> {
    const { entry } = place;
    this.watch(place);
    const { directory, gang, over } = this.#watch(place);
    await directory.ended(entry);
    if (gang !== null) {
      const isStored = gang.snapshots.lastSaveIsStored.then(() => true);
      if (await Promise.race([gang.done.then(() => false), isStored])) onStored();
      return gang.done;
    }
    const first = entry.attempt.parts[0]?.node ?? "";
    const [silence, endsAt] = [new GangSilence(this.#options, entry), directory.endsAt ?? 0];
    while (!over.signal.aborted) {
      const status = await callPeer(
        this.#options.peers,
        first,
        AbortSignal.timeout(STATUS_MS_MAX),
        "peer.getSnapshotStatus",
        { attempt: entryKey(entry) },
      ).catch(() => null);
      if (status === null) {
        if (!(await silence.mayAnswerAgain(endsAt))) return;
      } else {
        if (!status.isActive || (!status.isCopying && performance.now() > endsAt + directory.lateStopMs))
          return;
        if (status.isStored) onStored();
        silence.answered();
      }
      await sleep(lookEveryMs(entry.attempt.parts.length) / STATUS_CALLS_A_LOOK);
    }
  }

  /** Throws if the attempt does not run here. */
  directory(attempt: string): WatchedDirectory {
    const watch = this.#watches.get(attempt);
    if (watch === undefined) throw new Error(`attempt ${attempt} is not running on this node`);
    return watch.directory;
  }

  status(attempt: string): SnapshotStatus__Output {
    const gang = this.#watches.get(attempt)?.gang ?? null;
    return {
      isActive: gang !== null || this.#adopted.has(attempt),
      isCopying: gang?.snapshots.isCopying === true,
      isStored: gang?.snapshots.isLastSaveStored === true,
    };
  }

  #watch(place: CheckpointLocation): Watch {
    const attempt = entryKey(place.entry);
    let watch = this.#watches.get(attempt);
    if (watch === undefined) {
      const directory = new WatchedDirectory(place, this.#options.transfers);
      this.#watches.set(attempt, (watch = { directory, over: new AbortController(), gang: null }));
      // One call for each node of the gang waits for it.
      setMaxListeners(0, watch.over.signal);
    }
    return watch;
  }

  #close(attempt: string): void {
    const watch = this.#watches.get(attempt);
    this.#watches.delete(attempt);
    this.#adopted.delete(attempt);
    watch?.over.abort();
    watch?.directory.close();
  }
}
