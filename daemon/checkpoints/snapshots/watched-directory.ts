import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TMP_FOLDER_NAME } from "../../../scheduler/launch/layout.ts";
import { usesLauncher } from "../../../scheduler/model/command-line/exit-code.ts";
import { supports } from "../../../scheduler/model/format.ts";
import { LARGE_SAVE_BYTES, REPLICATING, savingNodes } from "../../../scheduler/model/job/checkpoint.ts";
import type { ReportedExit } from "../../../scheduler/model/job/job.ts";
import { declaresSaveOnNotice } from "../../../scheduler/model/job/saves-on-notice.ts";
import { stopGraceMs } from "../../../scheduler/model/job/time-limits.ts";
import type { Volume } from "../../../scheduler/model/job/volume.ts";
import { entryKey, type AssignedEntry, type StopNotice } from "../../agent/ledger.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { ProgressMeter } from "../../artifacts/progress.ts";
import type { CoveredFile } from "../../artifacts/results/coverage.ts";
import type { Lanes } from "../../artifacts/streams/lanes.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import { BucketClient } from "../../buckets/bucket-client.ts";
import { asUser, runAs } from "../../executor/run-as.ts";
import type { CallContext } from "../../workers/worker-calls.ts";
import { NICE, WorkerProcess } from "../../workers/worker-process.ts";
import { downloadCheckpoint } from "../restoring/bucket-import.ts";
import type { Observation, PinOutcome, PinRequest, StoreRequest } from "./checkpoint-directory.ts";
import type { calls, WorkerDirectory } from "./checkpoint-worker.ts";
import type { Capture } from "./directory-snapshot.ts";
import { FREEZE_MS_MAX } from "../gang/pin-gang.ts";
import { SHORT_QUIET_MS } from "../watching/quiet-times.ts";
import type { Restore } from "../restoring/restore-directory.ts";
import { isAfterNotice } from "../watching/save-on-notice.ts";
import { haveRanksExited, type NodeObservation } from "../gang/snapshot-policy.ts";
import { findOpenForWriting } from "../watching/writers.ts";
import { listExclusions } from "./exclusions.ts";

/** The order to stop reaches the nodes of a gang within this time of each other. */
const STOP_SPREAD_MS = 5_000;
const PROGRESS_IDLE_MS_MAX = 10_000;

export type PinAction = PinRequest["ranks"] | "freeze" | "unpin";

/** One attempt's checkpoint directory on this node, and the state of the ranks that write into it. */
export class WatchedDirectory {
  readonly entry: AssignedEntry;
  readonly #directory: WorkerDirectory;
  readonly runningMs: () => number;
  readonly #worker = new WorkerProcess<typeof calls>("checkpoint");
  #stop: Promise<{ readonly at: number; readonly wasQuiet: boolean }> | null = null;
  #ranks: NodeObservation["ranks"] = "running";
  #cutOffAt: number | null = null;
  #endsAt: number | null = null;

  readonly place: CheckpointLocation;
  /** When the present freeze ends by itself; null for none. */
  #thawsAt: number | null = null;
  #hasEndedByItself = false;
  #hasExitedWithZero = false;
  #hasSucceeded = false;
  #notice: StopNotice | undefined;
  readonly #lanes: Lanes;
  /** From the order to stop on, nothing yields to the ranks. */
  readonly #hurries = new DisposableStack();
  /** Of the newest large save. */
  #progress: ProgressMeter | null = null;

  constructor(place: CheckpointLocation, { store, lanes }: Pick<Transfers, "store" | "lanes">) {
    const { entry, folder, mark, attemptDir, user, runningMs } = place;
    this.place = place;
    const as = runAs(user);
    if (as.kind === "refused") throw new Error(as.reason);
    this.entry = entry;
    this.#notice = entry.notice;
    this.runningMs = runningMs;
    this.#lanes = lanes;
    this.#worker.nice = NICE;
    const { spec, attempt } = entry;
    const isSplit = supports(attempt, "checkpointParts") && !spec.shared && !spec.sharedWorkingDirectory;
    const own = {
      savers: isSplit && spec.checkpoint ? savingNodes(spec.checkpoint, attempt.parts.length) : undefined,
      hash: supports(attempt, "blake3") ? ("blake3" as const) : ("sha256" as const),
      // One more, because each waits for the disk much of the time.
      lanes: lanes.count + 1,
      attempt: entryKey(entry),
      node: entry.partIndex,
      hasPeers: entry.attempt.parts.length > 1 && entry.spec.shared !== true,
      user: as.kind === "user" ? as.user : null,
    };
    this.#directory = {
      store,
      attemptDir,
      folder,
      mark,
      namedMark: spec.checkpointMark,
      exclude: listExclusions(entry.spec, attemptDir, folder),
      ...own,
    };
  }

  /** As in `CoordinatorOptions`. */
  get endsAt(): number | null {
    return this.#endsAt;
  }

  /** When (Unix ms) the grace period began; null before. */
  get noticeAt(): number | null {
    return this.#notice?.at ?? null;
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
    const ranks = this.#ranks;
    const seen = await this.#look(ranks !== "running");
    const isIgnored = seen.restored === "unread" && ranks !== "running" && this.#hasEndedByItself;
    const restored = this.place.kind === "stand-in" ? "none" : isIgnored ? "replaced" : seen.restored;
    const isStopped = this.isStopping || ranks !== "running";
    return {
      ...seen,
      ending: this.#hasSucceeded
        ? "succeeded"
        : this.#hasEndedByItself
          ? "failed"
          : isStopped
            ? "stopped"
            : "",
      ranks,
      // An older first node takes only the empty text for a read.
      restored: restored === "read" && !supports(this.entry.attempt, "resumeTests") ? "" : restored,
      onNotice: ranks === "running" ? "" : await this.#findSaveOnNotice(seen),
      cutOffMs: this.#cutOffAt === null ? 0 : performance.now() - this.#cutOffAt,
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
  ): Promise<Capture | null> {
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

  beginGracePeriod(): StopNotice {
    this.#notice ??= {
      at: Date.now(),
      open: declaresSaveOnNotice(this.entry.spec) ? [...findOpenForWriting(this.place.pids()).keys()] : [],
    };
    return this.#notice;
  }

  /** Resolves once the changes so far are old enough for `stopping` to find the directory quiet. */
  async settle(): Promise<void> {
    const { quietMs } = await this.#look(true);
    await sleep(Math.max(0, SHORT_QUIET_MS - quietMs));
  }

  /** The ranks are about to get SIGTERM. Resolves once it is known whether that cuts a save off. */
  async stopping(): Promise<void> {
    const look = async (at: number): Promise<{ readonly at: number; readonly wasQuiet: boolean }> => {
      if (!this.#hurries.disposed)
        for (const busy of [this.#worker, this.#lanes]) this.#hurries.use(busy.hurry());
      const seen = await this.#look(true).catch(() => null);
      const wasQuiet = (seen?.quietMs ?? 0) - (performance.now() - at) >= SHORT_QUIET_MS / 2;
      if (!wasQuiet) this.#cutOffAt = at;
      return { at, wasQuiet };
    };
    await (this.#stop ??= look(performance.now()));
  }

  async wasQuietAtStop(): Promise<boolean> {
    return this.entry.wasQuietAtStop ?? (await this.#stop)?.wasQuiet === true;
  }

  async ended(exits: readonly ReportedExit[]): Promise<void> {
    const { spec } = this.entry;
    const stop = await this.#stop;
    const haveExited = haveRanksExited(exits, {
      wasQuietAtStop: await this.wasQuietAtStop(),
      hasLauncher: usesLauncher(spec, this.entry.partIndex),
    });
    const now = performance.now();
    this.#hasEndedByItself = exits.some(({ endedBy }) => endedBy === "itself");
    this.#hasExitedWithZero = exits.every(({ code }) => code === 0);
    this.#hasSucceeded = this.#hasEndedByItself && this.#hasExitedWithZero;
    this.#cutOffAt = haveExited ? null : (this.#cutOffAt ?? now);
    // Without an order of the leader, the other nodes go on until this one has reported.
    const isAlone = exits.some(({ endedBy }) => endedBy === "shim-lost");
    this.#ranks = haveExited ? "exited" : isAlone ? "lost" : "killed";
    this.#endsAt = isAlone ? now : (stop?.at ?? now) + stopGraceMs(spec) + STOP_SPREAD_MS;
  }

  close(): void {
    this.#worker.stop();
    this.#hurries.dispose();
  }

  async #findSaveOnNotice({ markedAt }: Observation): Promise<NonNullable<NodeObservation["onNotice"]>> {
    const { noticeAt } = this;
    if (noticeAt === null || !declaresSaveOnNotice(this.entry.spec)) return "";
    // A program without a handler writes its status file until the signal kills it.
    const except = this.#hasExitedWithZero ? "known logs" : "all logs";
    const writtenAt = await this.#worker.call("lastWriteAt", {
      ...this.#directory,
      except,
      openAtNotice: this.#notice?.open ?? [],
    });
    if (!isAfterNotice(markedAt, noticeAt)) return isAfterNotice(writtenAt, noticeAt) ? "written" : "";
    // The mark may be that of a periodic save. After `onPreempt`, the signal may have come inside the next one.
    const mayBeCutOff = this.entry.spec.onPreempt !== undefined && !(await this.wasQuietAtStop());
    const hasSavedAgain = writtenAt > markedAt && this.#hasExitedWithZero && !mayBeCutOff;
    return hasSavedAgain && supports(this.entry.attempt, "declaredSaves") ? "written after mark" : "marked";
  }

  /** Ranks may be frozen in the middle of a save, so a directory is quiet only for as long as they run. */
  async #look(isFresh: boolean): Promise<Observation> {
    const pids = this.#directory.namedMark === undefined ? [] : this.place.pids();
    const seen = await this.#worker.call("observe", {
      ...this.#directory,
      isFresh,
      pids,
      hasSucceeded: this.#hasSucceeded,
    });
    const named = seen.named
      ? { ...seen.named, quietMs: Math.min(seen.named.quietMs, this.runningMs()) }
      : null;
    return { ...seen, named, quietMs: Math.min(seen.quietMs, this.runningMs()) };
  }
}
