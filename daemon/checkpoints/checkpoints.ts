import { setMaxListeners } from "node:events";
import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { SnapshotStatus__Output } from "../../proto/gen/gpumesh/v1/SnapshotStatus.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { supports } from "../../scheduler/model/format.ts";
import type { CheckpointRecord } from "../../scheduler/model/job/checkpoint.ts";
import { resultsKey } from "../../scheduler/model/job/results.ts";
import { entryKey, type AssignedEntry } from "../agent/ledger.ts";
import type { CheckpointLocation, JobCheckpoints, RestoreProgress } from "../agent/part/job-storage.ts";
import { READY, type Readiness } from "../agent/part/hooks/hook.ts";
import type { Cache } from "../artifacts/cache.ts";
import type { CoverageRecords } from "../artifacts/results/coverage.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import { CheckpointDownloads } from "./checkpoint-downloads.ts";
import type { LegacyCheckpoints } from "./legacy/legacy-checkpoints.ts";
import { fetchAndUse, isDamage, isDiskFull, type Transfers } from "../artifacts/streams/transfers.ts";
import { GangSnapshots } from "./gang-snapshots.ts";
import { reportCheckpoint } from "./report-checkpoint.ts";
import { SharedDirectories } from "./shared-directory.ts";
import { WatchedDirectory } from "./watched-directory.ts";

const STATUS_EVERY_MS = 250;
const STATUS_MS_MAX = 4_000;
/** SIGTERM waits no longer for a look at the directory. */
const STOP_DELAY_MS_MAX = 500;

interface CheckpointsOptions extends MeshAccess {
  readonly transfers: Transfers;
  readonly coverage: CoverageRecords;
  /** For attempts that were placed before format 3, and for their checkpoints. */
  readonly steps: LegacyCheckpoints;
  /** The blocks of such a tree stay, so that its next version needs only those that have changed. */
  readonly isUnpacked: (tree: string) => boolean;
  readonly ending: AbortSignal;
  readonly log: Logger;
}

interface Watch {
  readonly directory: WatchedDirectory;
  readonly over: AbortController;
  /** On the first node, from the start of the ranks until the last snapshot. */
  gang: { readonly snapshots: GangSnapshots; readonly done: Promise<void> } | null;
}

/** The checkpoint directories of this node's attempts, and the checkpoints that it holds. */
export class Checkpoints implements JobCheckpoints {
  readonly downloads = new CheckpointDownloads();
  readonly #options: CheckpointsOptions;
  /** By attempt, such as `12.1`. */
  readonly #watches = new Map<string, Watch>();
  readonly #shared: SharedDirectories;

  constructor(options: CheckpointsOptions) {
    this.#shared = new SharedDirectories(options, options.ending);
    this.#options = options;
    options.ending.addEventListener("abort", () => {
      for (const attempt of this.#watches.keys()) this.#close(attempt);
    });
  }

  async restore(place: CheckpointLocation, progress: RestoreProgress): Promise<Readiness> {
    const { signal, onFetched: onBytes } = progress;
    if (place.isShared) return READY;
    const { entry } = place;
    const { from, parts } = entry.attempt;
    const step = place.isStandIn ? undefined : from;
    try {
      if (step?.snapshot !== undefined) return await this.#restoreTree(place, step, progress);
      const gang = parts.map(({ node }) => node);
      const brought = step
        ? await this.#options.steps.bring({ ...place, step, gang, onBytes }, signal)
        : READY;
      if (brought.kind === "prepared" && hasSnapshots(entry))
        await this.#watch(place).directory.prepare(step ? "present" : null, { signal });
      return brought;
    } catch (error) {
      signal.throwIfAborted();
      return {
        kind: "refused",
        reason: `the checkpoint directory cannot be prepared: ${errorMessage(error)}`,
      };
    }
  }

  async #restoreTree(
    place: CheckpointLocation,
    step: CheckpointRecord,
    { signal, onFetched, onWritten }: RestoreProgress,
  ): Promise<Readiness> {
    const { id, nodes: from } = treeOfStep(step);
    const gang = place.entry.spec.shared ? [] : place.entry.attempt.parts.map(({ node }) => node);
    const fault = await fetchAndUse(
      () => this.#options.transfers.fetch({ id, from, gang, isCache: true }, { signal, onBytes: onFetched }),
      () =>
        this.#watch(place).directory.prepare(
          { id, hasNewCode: step.attempt === 0 && place.entry.spec.resumes?.hasNewCode === true },
          { signal, onBytes: onWritten },
        ),
    );
    signal.throwIfAborted();
    return fault === null ? READY : this.#refuseRestore(place.entry, fault);
  }

  /** The job waits for holders that are away. After damage it goes back to an older checkpoint, if it has one. */
  async #refuseRestore(entry: AssignedEntry, error: unknown): Promise<Readiness> {
    const reason = `the checkpoint cannot be restored: ${errorMessage(error)}`;
    if (isDiskFull(error)) return { kind: "refused", reason };
    if (!isDamage(error)) return { kind: "refused", reason, outage: "code" };
    const { steps } = await reportCheckpoint(this.#options, entry, { problem: reason, isDamaged: true });
    return steps.some(({ name }) => name === entry.attempt.from?.name)
      ? { kind: "refused", reason: `${reason}; to begin from scratch: gpumesh job rerun ${entry.job}` }
      : { kind: "refused", reason: `${reason}; the job falls back to an older checkpoint`, outage: "code" };
  }

  watch(place: CheckpointLocation): void {
    if (place.isShared) return this.#shared.watch(place);
    if (!hasSnapshots(place.entry)) return this.#options.steps.copy(place);
    const watch = this.#watch(place);
    if (place.entry.partIndex > 0 || watch.gang !== null) return;
    const snapshots = new GangSnapshots(this.#options, watch.directory, watch.over.signal);
    watch.gang = { snapshots, done: snapshots.run() };
  }

  async stopping(entry: AssignedEntry): Promise<void> {
    const looked = this.#watches.get(entryKey(entry))?.directory.stopping();
    if (looked !== undefined) await Promise.race([looked, sleep(STOP_DELAY_MS_MAX)]);
  }

  async settle(entry: AssignedEntry): Promise<void> {
    await this.#watches.get(entryKey(entry))?.directory.settle();
  }

  async finish(place: CheckpointLocation): Promise<void> {
    const { entry } = place;
    const { steps, transfers, log } = this.#options;
    const attempt = entryKey(entry);
    try {
      if (place.isShared) return await this.#shared.finish(place);
      const hasSucceeded = entry.exits.every(({ code, endedBy }) => code === 0 && endedBy === "itself");
      if (!hasSnapshots(entry)) return await steps.finish(entry, hasSucceeded);
      // Ranks that were killed during a pause may have a successor, which has chosen its checkpoint.
      const isGivenUp = entry.exits.some(({ endedBy }) => endedBy === "deadline");
      if (entry.kind === "started" && !isGivenUp) await this.#awaitLastSnapshot(place);
      const trees = (await transfers.trees()).filter((name) => name.startsWith(`${attempt}.`));
      if (trees.length > 0 && supports(entry.attempt, "deletionGate")) await this.#recordCoverage(place);
      this.#close(attempt);
      await transfers.discard(trees);
    } catch (error) {
      this.#close(attempt);
      log(`the checkpoint directory of attempt ${attempt}: ${errorMessage(error)}`, "warn");
    }
    // The next daemon takes the last snapshot.
    this.#options.ending.throwIfAborted();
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
  async #awaitLastSnapshot(place: CheckpointLocation): Promise<void> {
    const { entry } = place;
    this.watch(place);
    const { directory, gang, over } = this.#watch(place);
    await directory.ended(entry.exits);
    if (gang !== null) return gang.done;
    const first = entry.attempt.parts[0]?.node ?? "";
    while (!over.signal.aborted) {
      const status = await callPeer<SnapshotStatus__Output>(
        this.#options.peers,
        first,
        AbortSignal.timeout(STATUS_MS_MAX),
        ({ peer }, done) => peer.getSnapshotStatus({ attempt: entryKey(entry) }, done),
      ).catch(() => null);
      if (!status?.isActive || (!status.isCopying && performance.now() > (directory.endsAt ?? 0))) return;
      await sleep(STATUS_EVERY_MS);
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
    return { isActive: gang !== null, isCopying: gang?.snapshots.isCopying === true };
  }

  /** The files of a checkpoint that this node holds. */
  list(step: CheckpointRecord): ReturnType<Transfers["list"]> {
    return this.#options.transfers.list(treeOfStep(step).id);
  }

  async *read(step: CheckpointRecord, path: string, offset: number): ReturnType<Transfers["read"]> {
    yield* this.#options.transfers.read(treeOfStep(step).id, path, offset);
  }

  /** All trees of this node, which its attempts and downloads may pin. */
  readonly trees: Cache = {
    kind: "content",
    unusedMsMax: 0,
    lastUses: async () =>
      new Map([...(await this.#options.transfers.lastUses())].filter(([tree]) => !this.#isPinned(tree))),
    graceMs: (tree) => this.#options.transfers.graceMs(tree),
    deleteStored: (trees) => this.#options.transfers.deleteStored(trees),
  };

  #isPinned(tree: string): boolean {
    return (
      this.downloads.needs(tree) ||
      this.#options.isUnpacked(tree) ||
      [...this.#watches].some(
        ([attempt, { gang }]) => tree.startsWith(`${attempt}.`) || gang?.snapshots.needs(tree),
      )
    );
  }

  #watch(place: CheckpointLocation): Watch {
    const attempt = entryKey(place.entry);
    let watch = this.#watches.get(attempt);
    if (watch === undefined) {
      const directory = new WatchedDirectory(place, this.#options.transfers.store);
      this.#watches.set(attempt, (watch = { directory, over: new AbortController(), gang: null }));
      // One call for each node of the gang waits for it.
      setMaxListeners(0, watch.over.signal);
    }
    return watch;
  }

  #close(attempt: string): void {
    const watch = this.#watches.get(attempt);
    this.#watches.delete(attempt);
    watch?.over.abort();
    watch?.directory.close();
  }
}

function hasSnapshots({ attempt }: AssignedEntry): boolean {
  return supports(attempt, "trees");
}

function treeOfStep({ snapshot, parts: [tree] }: CheckpointRecord): CheckpointRecord["parts"][number] {
  if (snapshot === undefined || tree === undefined)
    throw new Error(
      "this checkpoint was stored by gpumesh 0.2, so only a job can restore it: gpumesh job rerun --resume",
    );
  return tree;
}
