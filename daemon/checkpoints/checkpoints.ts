import { setTimeout as sleep } from "node:timers/promises";
import type { HeldCheckpointRequest__Output } from "../../proto/gen/gpumesh/v1/HeldCheckpointRequest.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import { entryKey, type AssignedEntry } from "../agent/ledger.ts";
import type { CheckpointLocation, JobCheckpoints, RestoreProgress } from "../agent/part/job-storage.ts";
import type { NamedMark } from "../agent/part/checkpoint-watch.ts";
import type { Readiness } from "../agent/part/hooks/hook.ts";
import { PREFETCHED, type Cache } from "../artifacts/cache.ts";
import { CheckpointDownloads } from "./checkpoint-downloads.ts";
import type { Transfers } from "../artifacts/streams/transfers.ts";
import { SharedDirectories } from "./shared-storage/shared-directory.ts";
import type { CheckpointsOptions } from "./checkpoints-options.ts";
import { findMarkedFile } from "./restoring/marked-file.ts";
import { CheckpointRestore, findTree } from "./restoring/restore-checkpoint.ts";
import { ReplicatedDirectories } from "./snapshots/replicated-directories.ts";

/** SIGTERM waits no longer for a look at the directory. */
const STOP_DELAY_MS_MAX = 500;

/** One kind of storage. */
interface Directories {
  watch(place: CheckpointLocation, onMark: (mark: NamedMark) => void): void;
  finish(place: CheckpointLocation, onStored: () => void): Promise<void>;
}

/** The checkpoint directories of this node's attempts, each by its kind of storage, and the checkpoints that the node holds. */
export class Checkpoints implements JobCheckpoints {
  readonly downloads = new CheckpointDownloads();
  readonly replicated: ReplicatedDirectories;
  readonly #options: CheckpointsOptions;
  readonly #shared: SharedDirectories;
  readonly #restore: CheckpointRestore;

  constructor(options: CheckpointsOptions) {
    this.#options = options;
    this.replicated = new ReplicatedDirectories(options);
    this.#shared = new SharedDirectories(options);
    this.#restore = new CheckpointRestore(options, (place) => this.replicated.open(place));
  }

  restore(place: CheckpointLocation, progress: RestoreProgress, password = ""): Promise<Readiness> {
    return this.#restore.restore(place, progress, password);
  }

  restoreBeside(place: CheckpointLocation, signal: AbortSignal): Promise<Readiness> {
    return this.#restore.restoreBeside(place, signal);
  }

  readonly findMarkedFile = findMarkedFile;

  adopt(place: CheckpointLocation): void {
    if (this.#findStorage(place) === this.replicated) this.replicated.adopt(place.entry);
  }

  watch(place: CheckpointLocation, onMark: (mark: NamedMark) => void = () => undefined): void {
    this.#findStorage(place).watch(place, onMark);
  }

  activity(attempt: string): string | null {
    return this.replicated.find(attempt)?.activity ?? null;
  }

  async stopping(entry: AssignedEntry): Promise<void> {
    this.#shared.stopping(entry);
    const looked = this.replicated.find(entryKey(entry))?.stopping();
    if (looked !== undefined) await Promise.race([looked, sleep(STOP_DELAY_MS_MAX)]);
  }

  async settle(entry: AssignedEntry): Promise<void> {
    await this.replicated.find(entryKey(entry))?.settle();
  }

  async finish(place: CheckpointLocation, onStored: () => void = () => undefined): Promise<void> {
    const { log, ending } = this.#options;
    try {
      await this.#findStorage(place).finish(place, onStored);
    } catch (error) {
      log(`the checkpoint directory of attempt ${entryKey(place.entry)}: ${errorMessage(error)}`, "warn");
    }
    // The next daemon takes the last snapshot.
    ending.throwIfAborted();
  }

  /** The files of a checkpoint that this node holds. */
  list(step: CheckpointRecord, writtenOnly = false): ReturnType<Transfers["list"]> {
    return this.#options.transfers.list(findTree(step).id, writtenOnly);
  }

  async *read(
    step: CheckpointRecord,
    { path, offset, writtenOnly }: Pick<HeldCheckpointRequest__Output, "path" | "offset" | "writtenOnly">,
  ): ReturnType<Transfers["read"]> {
    yield* this.#options.transfers.read(findTree(step).id, path, offset, writtenOnly);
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
      this.replicated.needs(tree)
    );
  }

  #findStorage({ kind }: CheckpointLocation): Directories {
    return kind === "external" ? this.#shared : this.replicated;
  }
}
