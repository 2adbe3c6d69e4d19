import type { HardState } from "../consensus/durable-log.ts";
import type { Write } from "../consensus/effects.ts";
import type { Entry } from "../consensus/entry.ts";
import type { Snapshot } from "../consensus/message.ts";
import type { Environment } from "../environment.ts";
import type { Installation, LogBatch, RaftLog } from "./raft-log.ts";
import type { CompactionLimits, SyncedEntries } from "./synced-entries.ts";
import { WriteTimer } from "./write-timer.ts";

export interface LogWriterOptions {
  readonly log: RaftLog;
  readonly storage: SyncedEntries;
  readonly environment: Environment;
  readonly compaction: CompactionLimits;
  readonly electionTicks: number;
  /** The entries after this index are still needed; null if none are. */
  readonly heldFrom: () => number | null;
  /** How long applied changes wait for the next batch before they are written by themselves. */
  readonly appliedFlushMs: number;
  /** The changes applied since the last call; null if there are none. */
  readonly takeApplied: () => LogBatch["applied"];
  /** The records of the snapshot at this index, which the core has accepted. */
  readonly takeInstallation: (index: number) => Installation;
  /** Called when a snapshot has replaced the whole stored log, before its write is reported. */
  readonly onInstalled: (installation: Installation) => void;
  readonly onWritten: (writes: readonly Write[]) => void;
  readonly onFatal: (error: Error) => void;
}

/**
 * Stores the core's writes in order, one batch at a time, and reports each when everything up to it is synced. Writes
 * that arrive during a batch form the next one.
 *
 * Applied changes are stored with the next batch, so that no command costs a sync of its own. If no batch comes, they
 * are written by themselves. A commit index alone needs no sync, because it can be learned again: it is stored with the
 * next batch, or at the next tick without another write.
 */
export class LogWriter {
  readonly #options: LogWriterOptions;
  readonly #timer: WriteTimer;
  #queue: Write[] = [];
  /** The newest HardState, synced or not. */
  #hardState: HardState;
  #commitWaits = false;
  #appliedWaits = false;
  #cancelFlush: (() => void) | null = null;
  #writing: Promise<void> | null = null;
  #ended = false;

  constructor(options: LogWriterOptions) {
    this.#options = options;
    this.#timer = new WriteTimer(options.electionTicks);
    this.#hardState = options.log.recovered.hardState;
  }

  /** Whether the present write is overdue. It is false again before that write is reported. */
  get hangs(): boolean {
    return this.#timer.hangs;
  }

  enqueue(write: Write): void {
    this.#queue.push(write);
  }

  /** Call this after entries were applied: `takeApplied` now returns their changes. */
  noteApplied(): void {
    this.#appliedWaits = true;
    if (this.#writing === null) this.#flushLater();
  }

  /** Begins a write if something needs one and none is in progress. */
  pump(): void {
    while (this.#writing === null && this.#queue.length > 0 && !this.#ended) {
      const writes = this.#queue;
      this.#queue = [];
      const work = merge(writes);
      const { term, vote } = this.#hardState;
      if (work.hardState !== null) this.#hardState = work.hardState;
      const votes = this.#hardState.term !== term || this.#hardState.vote !== vote;
      if (work.entries.length > 0 || work.snapshot !== null || votes) {
        this.#write(work);
      } else {
        this.#commitWaits ||= work.hardState !== null;
        this.#options.onWritten(work.writes);
      }
    }
  }

  tick(): void {
    if (this.#writing !== null) this.#timer.tick();
    else if (this.#commitWaits && !this.#ended) this.#write(merge([]));
  }

  /** Waits for the write in progress. After this call nothing is written or reported. */
  async stop(): Promise<void> {
    this.#ended = true;
    this.#cancelFlush?.();
    this.#options.log.waitNoLonger();
    await this.#writing;
  }

  #flushLater(): void {
    this.#cancelFlush ??= this.#options.environment.after(this.#options.appliedFlushMs, () => {
      this.#cancelFlush = null;
      if (this.#writing === null && this.#appliedWaits && !this.#ended) this.#write(merge([]));
    });
  }

  #write({ entries, snapshot, writes }: Work): void {
    const { log, storage, compaction, heldFrom } = this.#options;
    const install = snapshot === null ? null : this.#options.takeInstallation(snapshot.metadata.index);
    // A snapshot already contains what was applied before it.
    const applied = this.#appliedWaits && install === null ? this.#options.takeApplied() : null;
    const compactTo =
      install === null ? storage.compactionPoint(compaction, heldFrom(), entries.length) : null;
    this.#appliedWaits = false;
    this.#commitWaits = false;
    this.#cancelFlush?.();
    this.#cancelFlush = null;
    this.#writing = log
      .append({ entries, hardState: this.#hardState, applied, compactTo, install })
      .then(() => {
        this.#writing = null;
        this.#timer.written();
        if (compactTo !== null) storage.compacted(compactTo);
        if (applied !== null) storage.appliedStored(applied.point);
        if (this.#ended) return;
        if (install !== null) {
          storage.installed(install.point);
          this.#options.onInstalled(install);
        }
        storage.synced(entries);
        this.#options.onWritten(writes);
        this.pump();
        if (this.#writing === null && this.#appliedWaits) this.#flushLater();
      })
      .catch((error: unknown) => {
        this.#ended = true;
        this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
      });
  }
}

interface Work {
  readonly entries: readonly Entry[];
  readonly hardState: HardState | null;
  readonly snapshot: Snapshot | null;
  readonly writes: readonly Write[];
}

/** Merges writes into one batch. Later entries replace earlier ones with the same index. */
function merge(writes: readonly Write[]): Work {
  const entries: Entry[] = [];
  let hardState: HardState | null = null;
  let snapshot: Snapshot | null = null;
  for (const write of writes) {
    if (write.snapshot !== null) {
      // A snapshot replaces the whole log, including the entries that were about to be written.
      ({ snapshot } = write);
      entries.length = 0;
    }
    const first = write.entries[0]?.index ?? Infinity;
    // New entries replace all entries from their first index on.
    while ((entries.at(-1)?.index ?? -1) >= first) entries.pop();
    for (const entry of write.entries) entries.push(entry);
    hardState = write.hardState ?? hardState;
  }
  return { entries, hardState, snapshot, writes };
}
