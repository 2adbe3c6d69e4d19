import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CODE_FOLDER_NAME, isWithin, TMP_FOLDER_NAME } from "../../../launch/layout.ts";
import { sharesCode } from "../../../launch/shared-folder.ts";
import { LARGE_SAVE_BYTES, REPLICATING, savingNodes } from "../../../model/job/checkpoint.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import { canRerun } from "../../../model/job/rerun-line.ts";
import { stopGraceMs } from "../../../model/job/time-limits.ts";
import type { Volume } from "../../../model/job/volume.ts";
import { entryKey, type AssignedEntry } from "../../agent/ledger.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { ProgressMeter } from "../../artifacts/progress.ts";
import type { CoveredFile } from "../../artifacts/results/coverage.ts";
import type { Lanes } from "../../artifacts/streams/lanes.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import { BucketClient } from "../../buckets/bucket-client.ts";
import { asUser, runAs } from "../../executor/run-as.ts";
import type { CallContext } from "../../workers/worker-calls.ts";
import { NICE, WorkerProcess } from "../../workers/worker-process.ts";
import { findKeptCopy } from "../beside/kept-copy.ts";
import { downloadCheckpoint } from "../restoring/bucket-import.ts";
import type {
  DirectoryCapture,
  Observation,
  PinOutcome,
  PinRequest,
  StoreRequest,
} from "./checkpoint-directory.ts";
import type { calls, WorkerDirectory } from "./checkpoint-worker.ts";
import { FREEZE_MS_MAX } from "../gang/pin-gang.ts";
import { SHORT_QUIET_MS } from "../../../transfer/quiet-times.ts";
import { isAfterNotice } from "../watching/save-on-notice.ts";
import type { SaveObservation } from "../watching/save-watch.ts";
import type { Restore } from "../restoring/restore-directory.ts";
import type { NodeObservation } from "../gang/snapshot-policy.ts";
import { listExclusions } from "./exclusions.ts";
import {
  describeEnd,
  hasLeftNoHalfSave,
  mayHaveCutSave,
  QUIET_BEFORE_SIGTERM_MS,
  type NodeEnd,
} from "../last-save.ts";
import { findMarking } from "../../../model/job/declared-saves.ts";

/** The order to stop reaches the nodes of a gang within this time of each other. */
const STOP_SPREAD_MS = 5_000;
/** Or so much later, if the leader is busy or changes. */
const LATE_STOP_MS_MAX = 60_000;
const PROGRESS_IDLE_MS_MAX = 10_000;

export type PinAction = PinRequest["ranks"] | "freeze" | "unpin";

/** One attempt's checkpoint directory on this node, and the state of the ranks that write into it. */
export class WatchedDirectory {
  readonly entry: AssignedEntry;
  readonly #directory: WorkerDirectory;
  readonly runningMs: () => number;
  readonly #worker = new WorkerProcess<typeof calls>("checkpoint");
  /** When (`performance.now`) the ranks got SIGTERM. */
  #stop: Promise<number> | null = null;
  /** The same in Unix ms. */
  #stoppingSince = Infinity;
  /** With the facts of its end, once the ranks have ended. */
  #ended: AssignedEntry | null = null;
  #endedAt = 0;
  /** SIGTERM has found a save in progress then. */
  #cutOffAt: number | null = null;
  #endsAt: number | null = null;

  readonly place: CheckpointLocation;
  /** When the present freeze ends by itself; null for none. */
  #thawsAt: number | null = null;
  /** Finding the open files has a cost, and only a job with marks needs them. */
  #needsWriters: boolean;
  readonly #lanes: Lanes;
  /** From the order to stop on, nothing yields to the ranks. */
  readonly #hurries = new DisposableStack();
  /** Of the newest large save. */
  #progress: ProgressMeter | null = null;
  #largestSaveBytes = 0;

  constructor(place: CheckpointLocation, { store, lanes }: Pick<Transfers, "store" | "lanes">) {
    const { entry, folder, mark, attemptDir, user, runningMs } = place;
    this.place = place;
    const as = runAs(user);
    if (as.kind === "refused") throw new Error(as.reason);
    this.entry = entry;
    this.runningMs = runningMs;
    this.#lanes = lanes;
    this.#worker.nice = NICE;
    const { spec, attempt } = entry;
    this.#needsWriters =
      spec.checkpointMark !== undefined || findMarking(attempt.from && [attempt.from]) !== undefined;
    const isSplit = !spec.shared && !spec.sharedWorkingDirectory;
    const own = {
      savers: isSplit && spec.checkpoint ? savingNodes(spec.checkpoint, attempt.parts.length) : undefined,
      // One more, because each waits for the disk much of the time.
      lanes: lanes.count + 1,
      attempt: entryKey(entry),
      node: entry.partIndex,
      hasPeers: entry.attempt.parts.length > 1 && entry.spec.shared !== true,
      user: as.kind === "user" ? as.user : null,
    };
    const copy = findKeptCopy(place);
    const isForAll = sharesCode(spec, attempt) && isWithin(folder, join(attemptDir, CODE_FOLDER_NAME));
    this.#directory = {
      store,
      attemptDir,
      folder,
      mark,
      restoredFor: isForAll ? "all" : undefined,
      namedMark: spec.checkpointMark,
      rerunnable: canRerun(spec) ? entry.job : undefined,
      namedSinceMs: entry.notice?.at,
      saveNames: attempt.from?.saveNames,
      exclude: listExclusions(entry.spec, attemptDir, folder),
      copy: copy === null ? undefined : { folder: copy, exclude: listExclusions(spec, attemptDir, copy) },
      ...own,
    };
  }

  /** As in `CoordinatorOptions`. */
  get endsAt(): number | null {
    return this.#endsAt;
  }

  /** As in `CoordinatorOptions`. */
  get lateStopMs(): number {
    const exits = this.#ended?.exits ?? [];
    const isGangStopped = exits.some(({ code, endedBy }) => code !== 0 || endedBy !== "itself");
    return isGangStopped && !exits.some(isShimLost) ? LATE_STOP_MS_MAX : 0;
  }

  /** When (Unix ms) the grace period began; null until the ranks have ended. */
  get noticeAt(): number | null {
    return this.#ended?.notice?.at ?? null;
  }

  /** The most that this node has written for one snapshot. At least its share of the restored save. */
  get largestSaveBytes(): number {
    const { from, parts } = this.entry.attempt;
    return Math.max(
      this.#largestSaveBytes,
      Math.ceil((from?.oneSaveBytes ?? from?.savedBytes ?? 0) / parts.length),
    );
  }

  get isStopping(): boolean {
    return this.#stop !== null;
  }

  /** As in `JobCheckpoints`. */
  get activity(): string | null {
    return this.#progress && this.#progress.idleMs < PROGRESS_IDLE_MS_MAX
      ? `${REPLICATING}: ${this.#progress.text}`
      : null;
  }

  noteSent(bytes: number): void {
    this.#progress?.add(bytes);
  }

  /** Starts the process while the manifest is on its way. The next call meets any fault. */
  warmUp(): void {
    this.#worker.call("ping", undefined).catch(() => undefined);
  }

  layOut(from: Restore, context: Partial<CallContext>): Promise<boolean> {
    return this.#worker.call("layOut", { ...this.#directory, from }, context);
  }

  prepare(from: Parameters<typeof calls.prepare>[0]["from"], context: Partial<CallContext>): Promise<void> {
    return this.#worker.call("prepare", { ...this.#directory, from }, context);
  }

  restoreBeside(signal: AbortSignal): Promise<readonly string[]> {
    return this.#worker.call("restoreBeside", this.#directory, { signal });
  }

  /** Prepares the directory from an exported checkpoint. rclone runs as the job's user. */
  async import(bucket: Volume, password: string, signal: AbortSignal): Promise<void> {
    if (await this.#worker.call("isPrepared", this.#directory, { signal })) return;
    const { user, attemptDir } = this.#directory;
    const client = new BucketClient(bucket, password, signal, (argv) => (user ? asUser(user, argv) : argv));
    const staging = join(attemptDir, TMP_FOLDER_NAME, ".import");
    const download = await downloadCheckpoint(client, bucket.source, staging, (begun) =>
      this.#worker.call("listWanted", { ...this.#directory, ...begun }, { signal }),
    );
    await this.#worker.call("import", { ...this.#directory, ...download }, { signal });
  }

  async observe(): Promise<NodeObservation> {
    // The first node looks again only after a snapshot.
    this.#progress = null;
    const ended = this.#ended;
    const seen = await this.#look(ended !== null);
    const end = ended && (await this.#describeEnd(ended, seen));
    const isIgnored = seen.restored === "unread" && end !== null && end.ending !== "stopped";
    const restored = this.place.kind === "stand-in" ? "none" : isIgnored ? "replaced" : seen.restored;
    const isLost = ended?.exits.some(isShimLost) === true;
    const ranks = end === null ? "running" : isLost ? "lost" : hasLeftNoHalfSave(end) ? "exited" : "killed";
    const cutOffAt = ranks === "exited" ? null : (this.#cutOffAt ?? (end && this.#endedAt));
    return {
      ...seen,
      ending: this.isStopping ? "stopped" : "",
      ...end,
      save: this.#describeSave(seen, end),
      ranks,
      restored,
      cutOffMs: cutOffAt === null ? 0 : performance.now() - cutOffAt,
    };
  }

  /** One step of `GangPin`. */
  async pin(action: PinAction, request: Omit<PinRequest, "ranks">): Promise<PinOutcome> {
    if (action === "freeze") {
      this.#thawsAt = performance.now() + FREEZE_MS_MAX;
      await this.place.freeze(FREEZE_MS_MAX);
      return "busy";
    }
    try {
      if (action === "unpin") return await this.#worker.call("unpin", this.#directory).then(() => "busy");
      const outcome = await this.#worker.call("pin", {
        ...this.#directory,
        ...request,
        ranks: action,
        pids: this.place.pids(),
      });
      return action === "running" || performance.now() < (this.#thawsAt ?? 0) ? outcome : "busy";
    } finally {
      if (this.#thawsAt !== null) await this.place.freeze(0);
      this.#thawsAt = null;
    }
  }

  capture(
    { bytes, ...request }: StoreRequest & { readonly bytes: number },
    context: Partial<CallContext>,
  ): Promise<DirectoryCapture | null> {
    this.#largestSaveBytes = Math.max(this.#largestSaveBytes, bytes);
    this.#progress = bytes < LARGE_SAVE_BYTES ? null : new ProgressMeter(bytes);
    const onBytes = (more: number): void => this.noteSent(request.journal ? 0 : more);
    return this.#worker.call(
      "capture",
      { ...this.#directory, ...request, pids: this.place.pids() },
      { ...context, onBytes },
    );
  }

  prune(generation: number, folders: readonly string[]): Promise<void> {
    return this.#worker.call("prune", { ...this.#directory, generation, folders });
  }

  covered(): Promise<readonly CoveredFile[]> {
    return this.#worker.call("covered", this.#directory);
  }

  merge(input: Parameters<typeof calls.merge>[0]): Promise<ReturnType<typeof calls.merge>> {
    return this.#worker.call("merge", input);
  }

  /** Resolves once the changes so far are old enough for `stopping` to find the directory quiet. */
  async settle(): Promise<void> {
    const { quietMs } = await this.#look(true);
    await sleep(Math.max(0, SHORT_QUIET_MS - quietMs));
  }

  /** The ranks are about to get SIGTERM. Resolves once it is known whether that cuts a save off. */
  async stopping(): Promise<void> {
    const look = async (at: number): Promise<number> => {
      if (!this.#hurries.disposed)
        for (const busy of [this.#worker, this.#lanes]) this.#hurries.use(busy.hurry());
      const seen = await this.#look(true).catch(() => null);
      if ((seen?.quietMs ?? 0) - (performance.now() - at) < QUIET_BEFORE_SIGTERM_MS) this.#cutOffAt = at;
      return at;
    };
    this.#stoppingSince = Math.min(this.#stoppingSince, Date.now());
    await (this.#stop ??= look(performance.now()));
  }

  /** @param entry with its exits, its savers and its notice */
  async ended(entry: AssignedEntry): Promise<void> {
    const stoppedAt = await this.#stop;
    const now = performance.now();
    [this.#ended, this.#endedAt] = [entry, now];
    // Without an order of the leader, the other nodes go on until this one has reported.
    const isAlone = entry.exits.some(isShimLost);
    this.#endsAt = isAlone ? now : (stoppedAt ?? now) + stopGraceMs(entry.spec) + STOP_SPREAD_MS;
  }

  close(): void {
    this.#worker.stop();
    this.#hurries.dispose();
  }

  /** A save at SIGTERM may have names of its own, so it is begun until a mark or the savers' exit codes say otherwise. */
  #describeSave({ save, markedAt }: Observation, end: NodeEnd | null): SaveObservation | null {
    const noticeAt = this.#ended?.notice?.at ?? this.#stoppingSince;
    const mayBeSaving = end === null ? this.isStopping : mayHaveCutSave(end);
    if (!save || !mayBeSaving) return save ?? null;
    const isMissed = save.touch === "changed" && !isAfterNotice(markedAt, noticeAt);
    return { ...save, isBegun: true, touch: isMissed ? "missed" : save.touch };
  }

  async #describeEnd(entry: AssignedEntry, { markedAt }: Observation): Promise<NodeEnd> {
    const writes = await this.#worker.call("findLastWrites", {
      ...this.#directory,
      // A program without a handler writes its status file until the signal kills it.
      except: entry.savers === "exited" ? "known logs" : "all logs",
      openAtNotice: entry.notice?.open ?? [],
      noticeAt: entry.notice?.at,
    });
    return describeEnd(entry, writes, markedAt);
  }

  /** Ranks may be frozen in the middle of a save, so a directory is quiet only for as long as they run. */
  async #look(isFresh: boolean): Promise<Observation> {
    const exits = this.#ended?.exits ?? [];
    this.#needsWriters ||= existsSync(this.place.mark);
    const seen = await this.#worker.call("observe", {
      ...this.#directory,
      isFresh,
      pids: this.#needsWriters ? this.place.pids() : [],
      haveSaversExited: this.#ended?.savers === "exited",
      hasSucceeded:
        exits.some(({ endedBy }) => endedBy === "itself") && exits.every(({ code }) => code === 0),
    });
    const named = seen.named
      ? { ...seen.named, quietMs: Math.min(seen.named.quietMs, this.runningMs()) }
      : null;
    return { ...seen, named, quietMs: Math.min(seen.quietMs, this.runningMs()) };
  }
}

function isShimLost({ endedBy }: ReportedExit): boolean {
  return endedBy === "shim-lost";
}
