import type { HardState } from "./durable-log.ts";
import type { Entry, EntryId } from "./entry.ts";
import type { Message, Snapshot } from "./message.ts";

/** The driver's work after some inputs. */
export interface Effects {
  /** They leave at once. */
  readonly messages: readonly Message[];
  readonly write: Write | null;
  /** Committed entries, to be applied in order and then reported with `applied`. */
  readonly toApply: readonly Entry[];
  readonly reads: readonly ConfirmedRead[];
  readonly lines: readonly OperatorLine[];
}

/** Writes must finish in their order, and each is reported with `written`, even one that stores nothing. */
export interface Write {
  /** Replaces the whole log, before the entries are stored. */
  readonly snapshot: Snapshot | null;
  /** They replace all entries from their first index on. */
  readonly entries: readonly Entry[];
  /** Null if it is unchanged. */
  readonly hardState: HardState | null;
  /** They leave when the write has finished. */
  readonly answers: readonly Message[];
  /** Only the core reads this. */
  readonly receipt: {
    readonly ownAnswers: readonly Message[];
    /** The member's term and last entry when the write was issued. Null if that entry was durable already. */
    readonly term: number;
    readonly last: EntryId | null;
  };
}

/** The read of this name may be served once `index` is applied. */
export interface ConfirmedRead {
  readonly name: Uint8Array;
  readonly index: number;
}

export interface OperatorLine {
  readonly level: "info" | "warn";
  readonly text: string;
}
