import type { Entry } from "./entry.ts";
import type { ConfState } from "./membership.ts";
import type { Snapshot } from "./message.ts";

export interface HardState {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
}

/** The core's view of the disk. It shows a write before the core hears that the write has finished. */
export interface DurableLog {
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  firstIndex(): number;
  lastIndex(): number;
  /** Also knows the term of the entry before the first. */
  term(index: number): number | "compacted" | "unavailable";
  /** The entries from `low` to before `high`. It may return fewer, but at least one even beyond `bytesMax`. */
  entries(low: number, high: number, bytesMax: number): readonly Entry[] | "compacted" | "unavailable";
  snapshot(): Snapshot | "temporarily-unavailable";
}
