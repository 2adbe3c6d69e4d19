import type { DurableLog } from "./durable-log.ts";
import { bytesWithOverhead, ENTRY_OVERHEAD_BYTES } from "./entry.ts";
import type { Entry, EntryId } from "./entry.ts";
import { broken, invariant } from "./invariant.ts";
import type { Snapshot } from "./message.ts";

/** A member's log: the durable part, overlaid by a snapshot and entries that are not known to be durable yet. */
export class MemberLog {
  readonly #durable: DurableLog;
  /** Hides the whole durable part until it is stored. */
  #snapshot: Snapshot | null = null;
  #snapshotIsIssued = false;
  /** The entries after `#durableTo`. They hide the durable ones from there on. */
  #tail: Entry[] = [];
  #durableTo: number;
  /** The entries up to here are durable or in a write. */
  #issuedTo: number;
  #commit: number;

  constructor(durable: DurableLog) {
    this.#durable = durable;
    this.#durableTo = durable.lastIndex();
    this.#issuedTo = this.#durableTo;
    this.#commit = durable.firstIndex() - 1;
  }

  get commit(): number {
    return this.#commit;
  }

  /** Only for a leader, which never waits for a snapshot. */
  get firstIndex(): number {
    return this.#durable.firstIndex();
  }

  get lastIndex(): number {
    return this.#durableTo + this.#tail.length;
  }

  get last(): EntryId {
    const index = this.lastIndex;
    const term = this.termAt(index);
    invariant(term !== null, "the term of the last entry is unknown");
    return { index, term };
  }

  get waitsForSnapshot(): boolean {
    return this.#snapshot !== null;
  }

  /** The last entry that is both committed and durable here. */
  get applicableTo(): number {
    return Math.min(this.#commit, this.#durableTo);
  }

  /** Whether the next write has entries or a snapshot. */
  get needsWrite(): boolean {
    return this.#issuedTo < this.lastIndex || (this.#snapshot !== null && !this.#snapshotIsIssued);
  }

  /** Null if the log does not know it. */
  termAt(index: number): number | null {
    if (index > this.#durableTo) return this.#tail[index - this.#durableTo - 1]?.term ?? null;
    const start = this.#snapshot?.metadata;
    if (start !== undefined && index <= start.index) return index === start.index ? start.term : null;
    const term = this.#durable.term(index);
    return typeof term === "number" ? term : null;
  }

  /** Walks back from `index` past all entries of a higher term. The result has term 0 where the log knows none. */
  walkBack(index: number, termMax: number): EntryId {
    for (let at = index; at > 0; at--) {
      const term = this.termAt(at) ?? 0;
      if (term <= termMax) return { index: at, term };
    }
    return { index: 0, term: 0 };
  }

  /** The entries from `first` to `last`, as far as they fit, but at least one if there is any. */
  read(first: number, last: number, bytesMax: number): readonly Entry[] {
    const lastDurable = Math.min(last, this.#durableTo);
    const durable = first > lastDurable ? [] : this.#durable.entries(first, lastDurable + 1, bytesMax);
    if (typeof durable === "string") broken(`the entries ${first} to ${lastDurable} are ${durable}`);
    const next = first + durable.length;
    if (next <= lastDurable || next > last) return durable;
    const entries = [...durable];
    let bytes = bytesWithOverhead(durable);
    for (let index = next; index <= last; index++) {
      const entry = this.#tail[index - this.#durableTo - 1];
      invariant(entry !== undefined, "an entry beyond the log was read");
      bytes += entry.data.length + ENTRY_OVERHEAD_BYTES;
      if (bytes > bytesMax && entries.length > 0) break;
      entries.push(entry);
    }
    return entries;
  }

  /** Null while the snapshot is being made. */
  snapshotToSend(): Snapshot | null {
    const snapshot = this.#durable.snapshot();
    return snapshot === "temporarily-unavailable" ? null : snapshot;
  }

  /** Never lowers the commit index. */
  commitTo(index: number): void {
    if (index <= this.#commit) return;
    if (index > this.lastIndex) {
      broken(`entry ${index} is committed, but the log ends at ${this.lastIndex}: the disk has lost entries`);
    }
    this.#commit = index;
  }

  /** Puts the entries after the one at `index`, instead of all that followed it. */
  putAfter(index: number, entries: readonly Entry[]): void {
    invariant(index >= this.#commit, "a committed entry would be replaced");
    invariant(index <= this.lastIndex, "the log would have a gap");
    this.#durableTo = Math.min(this.#durableTo, index);
    this.#issuedTo = Math.min(this.#issuedTo, index);
    this.#tail.length = index - this.#durableTo;
    for (const entry of entries) this.#tail.push(entry);
  }

  replaceWith(snapshot: Snapshot): void {
    const { index } = snapshot.metadata;
    this.#snapshot = snapshot;
    this.#snapshotIsIssued = false;
    this.#tail = [];
    this.#durableTo = index;
    this.#issuedTo = index;
    this.#commit = index;
  }

  /** Returns all that no write has had yet, and the last entry unless it is durable. */
  issue(): {
    readonly entries: readonly Entry[];
    readonly snapshot: Snapshot | null;
    readonly last: EntryId | null;
  } {
    const entries = this.#tail.slice(this.#issuedTo - this.#durableTo);
    const snapshot = this.#snapshotIsIssued ? null : this.#snapshot;
    this.#issuedTo = this.lastIndex;
    this.#snapshotIsIssued = true;
    return { entries, snapshot, last: this.#tail.length === 0 ? null : this.last };
  }

  /** The log is durable up to this entry, if it still has the entry. */
  vouchFor({ index, term }: EntryId): void {
    if (index <= this.#durableTo || this.termAt(index) !== term) return;
    this.#tail.splice(0, index - this.#durableTo);
    this.#durableTo = index;
  }

  snapshotStored(index: number): void {
    if (this.#snapshot?.metadata.index === index) this.#snapshot = null;
  }
}
