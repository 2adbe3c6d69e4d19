import { decodeChange } from "../../daemon/raft/consensus/change-entry.ts";
import type { HardState } from "../../daemon/raft/consensus/durable-log.ts";
import type { Write } from "../../daemon/raft/consensus/effects.ts";
import type { Entry } from "../../daemon/raft/consensus/entry.ts";
import { EMPTY_CONF_STATE } from "../../daemon/raft/consensus/membership.ts";
import type { Message } from "../../daemon/raft/consensus/message.ts";
import type { Settings } from "../../daemon/raft/consensus/settings.ts";
import type { AppliedPoint } from "../../daemon/raft/log/raft-log.ts";
import { SyncedEntries } from "../../daemon/raft/log/synced-entries.ts";
import type { OldCore } from "./old-core.ts";
import { Twin } from "./twin.ts";

/** A twin with a small driver, whose disk and state machine advance only when they are told to. */
export class DrivenTwin {
  readonly id: number;
  twin: Twin;
  log: SyncedEntries;
  /** Whether applied entries are reported only by `reportApplied`. */
  appliesSlowly = false;
  readonly #old: OldCore;
  readonly #settings: Settings;
  readonly #send: (message: Message) => void;
  #hardState: HardState;
  #stored: AppliedPoint = { index: 0, term: 0, confState: EMPTY_CONF_STATE };
  #applied = this.#stored;
  #writes: { readonly write: Write; readonly written: () => void }[] = [];
  #reports: (() => void)[] = [];

  /** The log begins with `entries`, which are committed. */
  constructor(old: OldCore, settings: Settings, entries: readonly Entry[], send: (message: Message) => void) {
    this.id = settings.id;
    this.#old = old;
    this.#settings = settings;
    this.#send = send;
    this.#hardState = { term: entries.at(-1)?.term ?? 0, vote: 0, commit: entries.length };
    const start = { index: 0, term: 0 };
    this.log = new SyncedEntries({ start, entries, hardState: this.#hardState, applied: this.#stored });
    this.twin = new Twin(old, settings, this.log, 0);
  }

  get applied(): AppliedPoint {
    return this.#applied;
  }

  get hasWrites(): boolean {
    return this.#writes.length > 0;
  }

  /** Loses all that is not on the disk. */
  restart(): void {
    const index = this.log.firstIndex() - 1;
    const start = { index, term: Number(this.log.term(index)) };
    const entries = this.log.entries(index + 1, this.log.lastIndex() + 1, Infinity);
    if (typeof entries === "string") throw new Error(`the log is ${entries}`);
    const hardState = { ...this.#hardState, commit: Math.max(this.#hardState.commit, this.#stored.index) };
    this.log = new SyncedEntries({ start, entries, hardState, applied: this.#stored });
    this.#applied = this.#stored;
    this.#writes = [];
    this.#reports = [];
    this.twin = new Twin(this.#old, this.#settings, this.log, this.#stored.index);
  }

  carryOutEffects(): void {
    while (this.twin.hasEffects) {
      const { effects, written, applied } = this.twin.takeEffects();
      const { messages, write, toApply } = effects;
      for (const message of messages) this.#send(message);
      if (write !== null) this.#writes.push({ write, written });
      if (toApply.length === 0) continue;
      for (const entry of toApply) this.#apply(entry);
      this.#reports.push(applied);
      if (!this.appliesSlowly) this.reportApplied();
    }
  }

  /** Stores the oldest writes as one batch, and then reports each. */
  finishWrites(count: number): void {
    const batch = this.#writes.splice(0, count);
    for (const { write } of batch) this.#store(write);
    for (const { write, written } of batch) {
      written();
      for (const answer of write.answers) this.#send(answer);
    }
  }

  reportApplied(): void {
    this.#reports.shift()?.();
  }

  /** Stores the applied state, and deletes the applied entries but the last `kept`. */
  compact(kept: number): void {
    if (this.#reports.length > 0) return;
    this.#stored = this.#applied;
    this.log.appliedStored(this.#stored);
    const index = this.#stored.index - kept;
    if (index >= this.log.firstIndex()) this.log.compacted({ index, term: Number(this.log.term(index)) });
  }

  #store({ snapshot, entries, hardState }: Write): void {
    if (snapshot !== null) {
      this.#stored = snapshot.metadata;
      this.#applied = snapshot.metadata;
      this.log.installed(snapshot.metadata);
    }
    this.log.synced(entries);
    this.#hardState = hardState ?? this.#hardState;
  }

  #apply(entry: Entry): void {
    const { index, term } = entry;
    if (index !== this.#applied.index + 1) throw new Error(`entry ${index} follows ${this.#applied.index}`);
    const change = decodeChange(entry);
    const changed = change === null ? null : this.twin.applyChange(change);
    if (changed !== null) this.log.membershipChanged(index);
    this.#applied = { index, term, confState: changed ?? this.#applied.confState };
  }
}
