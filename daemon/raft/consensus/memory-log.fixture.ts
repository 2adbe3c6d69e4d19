import type { DurableLog, HardState } from "./durable-log.ts";
import type { Write } from "./effects.ts";
import { bytesWithOverhead, EMPTY_BYTES } from "./entry.ts";
import type { Entry } from "./entry.ts";
import type { Snapshot } from "./message.ts";

/** A disk in memory. Its entries follow its snapshot. */
export class MemoryLog implements DurableLog {
  hardState: HardState;
  start: Snapshot["metadata"];
  stored: readonly Entry[];

  constructor(start: Snapshot["metadata"], entries: readonly Entry[]) {
    this.start = start;
    this.stored = entries;
    this.hardState = { term: entries.at(-1)?.term ?? start.term, vote: 0, commit: start.index };
  }

  initialState(): ReturnType<DurableLog["initialState"]> {
    return { hardState: this.hardState, confState: this.start.confState };
  }

  firstIndex(): number {
    return this.start.index + 1;
  }

  lastIndex(): number {
    return this.start.index + this.stored.length;
  }

  term(index: number): number | "compacted" | "unavailable" {
    if (index < this.start.index) return "compacted";
    if (index === this.start.index) return this.start.term;
    return this.stored[index - this.firstIndex()]?.term ?? "unavailable";
  }

  entries(low: number, high: number, bytesMax: number): readonly Entry[] {
    const entries = this.stored.filter(({ index }) => index >= low && index < high);
    while (entries.length > 1 && bytesWithOverhead(entries) > bytesMax) entries.pop();
    return entries;
  }

  snapshot(): Snapshot {
    return { data: EMPTY_BYTES, metadata: this.start };
  }

  store({ snapshot, entries, hardState }: Write): void {
    if (snapshot !== null) {
      this.start = snapshot.metadata;
      this.stored = [];
    }
    const first = entries[0]?.index ?? Infinity;
    this.stored = [...this.stored.filter(({ index }) => index < first), ...entries];
    this.hardState = hardState ?? this.hardState;
  }

  compactTo(start: Snapshot["metadata"]): void {
    this.start = start;
    this.stored = this.stored.filter(({ index }) => index > start.index);
  }
}
