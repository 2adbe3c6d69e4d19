import { setMaxListeners } from "node:events";
import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { SnapshotStatus__Output } from "../../proto/gen/gpumesh/v1/SnapshotStatus.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { supports } from "../../scheduler/model/format.ts";
import { LARGE_SAVE_BYTES, type CheckpointRecord } from "../../scheduler/model/job/checkpoint.ts";
import { bucketUrl } from "../../scheduler/model/job/export.ts";
import type { Volume } from "../../scheduler/model/job/volume.ts";
import { resultsKey } from "../../scheduler/model/job/results.ts";
import { entryKey, type AssignedEntry, type StopNotice } from "../agent/ledger.ts";
import type {
  CheckpointLocation,
  JobCheckpoints,
  JobStorage,
  RestoreProgress,
} from "../agent/part/job-storage.ts";
import type { NamedMark } from "../agent/part/checkpoint-watch.ts";
import { findResumeBucket } from "../agent/part/hooks/checkpoint.ts";
import { READY, readyUnless, type Readiness } from "../agent/part/hooks/hook.ts";
import { PREFETCHED, type Cache } from "../artifacts/cache.ts";
import type { Coverage, CoverageRecords } from "../artifacts/results/coverage.ts";
import { PLACED } from "../artifacts/trees/placed-blocks.ts";
import { toFailure } from "../buckets/bucket-client.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import { warnJob } from "../mesh/warn-job.ts";
import { CheckpointDownloads } from "./checkpoint-downloads.ts";
import type { LegacyCheckpoints } from "./legacy/legacy-checkpoints.ts";
import { isDamage, isDiskFull, type Transfers } from "../artifacts/streams/transfers.ts";
import { GangSilence } from "./gang/gang-silence.ts";
import { GangSnapshots, lookEveryMs } from "./gang/gang-snapshots.ts";
import { reportCheckpoint } from "./report-checkpoint.ts";
import { REUSED_BYTES_MIN } from "./restoring/restore-directory.ts";
import { SharedDirectories, whyNothingToResume } from "./shared-storage/shared-directory.ts";
import { WatchedDirectory } from "./snapshots/watched-directory.ts";

/** Each has two holders, and 32 MiB on their way. */
const PARTS_AT_ONCE = 4;
/** How often a node asks whether the last snapshot is done, for each look of the first node. */
const STATUS_CALLS_A_LOOK = 3;
const STATUS_MS_MAX = 4_000;
/** SIGTERM waits no longer for a look at the directory. */
const STOP_DELAY_MS_MAX = 500;

interface CheckpointsOptions extends MeshAccess, Pick<JobStorage, "withSpace"> {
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
  hasBegun?: true;
  /** On the first node, from the start of the ranks until the last snapshot. */
  gang: { readonly snapshots: GangSnapshots; readonly done: Promise<void> } | null;
}

/** The checkpoint directories of this node's attempts, and the checkpoints that it holds. */
export class Checkpoints implements JobCheckpoints {
  readonly downloads = new CheckpointDownloads();
  readonly #options: CheckpointsOptions;
  /** By attempt, such as `12.1`. */
  readonly #watches = new Map<string, Watch>();
  /** Attempts that an earlier daemon has started. Their watch may begin only when their ranks have ended. */
  readonly #adopted = new Set<string>();
  readonly #shared: SharedDirectories;

  constructor(options: CheckpointsOptions) {
    this.#shared = new SharedDirectories(options, options.ending);
    this.#options = options;
    options.ending.addEventListener("abort", () => {
      for (const attempt of this.#watches.keys()) this.#close(attempt);
    });
  }

  async restore(place: CheckpointLocation, progress: RestoreProgress, password = ""): Promise<Readiness> {
    const { signal, onBytes } = progress;
    const bucket = findResumeBucket(place);
    if (bucket !== undefined) return this.#import(place, bucket, password, signal);
    if (place.kind === "external") return READY;
    const { entry } = place;
    const { from, parts } = entry.attempt;
    const step = place.kind === "stand-in" ? undefined : from;
    try {
      if (step?.snapshot !== undefined) return await this.#restoreTree(place, step, progress);
      const reason = await whyNothingToResume(place);
      if (reason !== null) return { kind: "refused", reason };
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

  async #import(
    place: CheckpointLocation,
    bucket: Volume,
    password: string,
    signal: AbortSignal,
  ): Promise<Readiness> {
    if (place.kind === "external")
      return readyUnless(
        "resuming from a bucket needs a checkpoint directory in the job's own folder: add --upload",
      );
    try {
      await this.#watch(place).directory.import(bucket, password, signal);
      return READY;
    } catch (error) {
      signal.throwIfAborted();
      const { failure, isPermanent } = toFailure(error);
      const reason = `cannot resume from ${bucketUrl(bucket)}: ${failure}`;
      return { kind: "refused", reason, ...(!isPermanent && { outage: "storage" }) };
    }
  }

  async #restoreTree(
    place: CheckpointLocation,
    step: CheckpointRecord,
    { signal, onBytes }: RestoreProgress,
  ): Promise<Readiness> {
    const { transfers } = this.#options;
    const { entry } = place;
    const [attempt, { directory }, { id, nodes }] = [entryKey(entry), this.#watch(place), treeOfStep(step)];
    const gang = entry.spec.shared ? [] : entry.attempt.parts.map(({ node }) => node);
    const from = { id, hasNewCode: step.attempt === 0 && entry.spec.resumes?.hasNewCode === true };
    const refuse = (error: unknown): Promise<Readiness> => (
      signal.throwIfAborted(),
      this.#refuseRestore(entry, error)
    );

    directory.warmUp();
    const manifest = {
      id,
      from: nodes,
      gang,
      name: `${attempt}.manifest`,
      nameThere: id,
      manifestOnly: true,
    };
    const noManifest = await transfers.fetch(manifest, { signal }).then(() => null, refuse);
    if (noManifest !== null) return noManifest;
    const earlier = await this.#findReusable(entry);
    if (!(await directory.layOut({ ...from, earlier }, { signal }))) return READY;

    // All nodes take the parts in the same order, so that they can pass blocks on.
    const parts = step.parts.entries().filter(([, { bytes }]) => bytes > 0);
    const failed = new AbortController();
    const progress = { signal: AbortSignal.any([signal, failed.signal]), onBytes };
    const fillNext = async (): Promise<void> => {
      for (const [part, tree] of parts)
        await transfers.fillFiles(
          {
            id: tree.id,
            bytes: tree.bytes,
            from: tree.nodes,
            gang,
            part,
            name: attempt + PLACED,
            // A rank reads little of most shards.
            isReadNext: step.parts.filter(({ bytes }) => bytes >= LARGE_SAVE_BYTES).length < 2,
          },
          progress,
        );
    };
    let filling: Promise<Readiness> | undefined;
    const fill = (): Promise<Readiness> =>
      (filling ??= Promise.all(Array.from({ length: PARTS_AT_ONCE }, fillNext))
        .finally(() => failed.abort())
        .then(() => READY, refuse));
    const reusableBytes = earlier.flatMap(({ files }) => files).reduce((sum, [, size]) => sum + size, 0);
    const allBytes = step.parts.reduce((sum, part) => sum + part.bytes, 0);
    const wanted = { part: attempt, what: "its checkpoint", bytes: Math.max(0, allBytes - reusableBytes) };
    const reserved = await this.#options.withSpace(wanted, fill, signal);
    // Sparse files may fit although their size does not.
    const filled = "outage" in reserved ? reserved : await fill();
    if (filled.kind === "prepared") await directory.prepare(from, { signal });
    return filled;
  }

  /** A job with output directories may read those of its previous attempt, so they stay whole. */
  async #findReusable({ job, spec }: AssignedEntry): Promise<readonly Coverage[]> {
    const { coverage, self } = this.#options;
    if (spec.outputDirectories.length > 0) return [];
    const ids = (await coverage.ids()).filter((id) => id.startsWith(`${job}.`) && id.endsWith(`/${self}`));
    const all = await Promise.all(ids.map((id) => coverage.read(id)));
    return all.flatMap((one) =>
      one ? { ...one, files: one.files.filter(([, size]) => size >= REUSED_BYTES_MIN) } : [],
    );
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

  adopt({ entry, kind }: CheckpointLocation): void {
    if (entry.kind === "started" && kind !== "external" && hasSnapshots(entry))
      this.#adopted.add(entryKey(entry));
  }

  watch(place: CheckpointLocation, onMark: (mark: NamedMark) => void = () => undefined): void {
    const warn = (text: string): Promise<void> => warnJob(this.#options, place.entry, "namedMark", text);
    if (place.kind === "external") return this.#shared.watch(place, { onMark, warn });
    if (!hasSnapshots(place.entry)) return this.#options.steps.copy(place);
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

  activity(attempt: string): string | null {
    return this.#watches.get(attempt)?.directory.activity ?? null;
  }

  /** Another node has fetched so many more bytes of this tree, which may be a snapshot such as `12.1.5`. */
  noteSent(tree: string, bytes: number): void {
    this.#watches.get(tree.split(".", 2).join("."))?.directory.noteSent(bytes);
  }

  beginGracePeriod(entry: AssignedEntry): StopNotice | undefined {
    return (
      this.#watches.get(entryKey(entry))?.directory.beginGracePeriod() ?? this.#shared.beginGracePeriod(entry)
    );
  }

  async stopping(entry: AssignedEntry): Promise<void> {
    this.beginGracePeriod(entry);
    const looked = this.#watches.get(entryKey(entry))?.directory.stopping() ?? this.#shared.stopping(entry);
    if (looked !== undefined) await Promise.race([looked, sleep(STOP_DELAY_MS_MAX)]);
  }

  wasQuietAtStop(entry: AssignedEntry): Promise<boolean> {
    return (
      this.#watches.get(entryKey(entry))?.directory.wasQuietAtStop() ?? this.#shared.wasQuietAtStop(entry)
    );
  }

  async settle(entry: AssignedEntry): Promise<void> {
    await this.#watches.get(entryKey(entry))?.directory.settle();
  }

  async finish(place: CheckpointLocation, onStored: () => void = () => undefined): Promise<void> {
    const { entry } = place;
    const { steps, transfers, log } = this.#options;
    const attempt = entryKey(entry);
    try {
      if (place.kind === "external") return await this.#shared.finish(place);
      const hasSucceeded = entry.exits.every(({ code, endedBy }) => code === 0 && endedBy === "itself");
      if (!hasSnapshots(entry)) return await steps.finish(entry, hasSucceeded);
      // Ranks that were killed during a pause may have a successor, which has chosen its checkpoint.
      const isGivenUp = entry.exits.some(({ endedBy }) => endedBy === "deadline");
      if (entry.kind === "started" && !isGivenUp) await this.#awaitLastSnapshot(place, onStored);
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
  async #awaitLastSnapshot(place: CheckpointLocation, onStored: () => void): Promise<void> {
    const { entry } = place;
    this.watch(place);
    const { directory, gang, over } = this.#watch(place);
    await directory.ended(entry.exits);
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
        if (!status.isActive || (!status.isCopying && performance.now() > endsAt)) return;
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
    graceMs: (tree, isDiskShort) => this.#options.transfers.graceMs(tree, isDiskShort),
    deleteStored: (trees) => this.#options.transfers.deleteStored(trees),
  };

  #isPinned(tree: string): boolean {
    return (
      tree.startsWith(PREFETCHED) ||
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
