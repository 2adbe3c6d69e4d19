import { dataBytes } from "./entry.ts";
import type { Entry } from "./entry.ts";

export interface WindowLimits {
  /** Messages with entries that one member has not acknowledged yet, and the size of their data. */
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
}

type Way =
  | { readonly kind: "probing"; paused: boolean }
  | { readonly kind: "streaming"; paused: boolean; readonly window: InFlight[]; windowBytes: number }
  | { readonly kind: "snapshot"; readonly index: number };

interface InFlight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/** A leader's knowledge of one member's log, and the way in which it feeds that member. */
export class Feed {
  /** The member's log is durable and equal to the leader's up to here. */
  match = 0;
  /** The first entry of the next offer. */
  next: number;
  sentCommit = 0;
  /** Whether the member has answered in this period. */
  heard = false;
  readonly #limits: WindowLimits;
  #way: Way = { kind: "probing", paused: false };

  constructor(next: number, limits: WindowLimits) {
    this.next = next;
    this.#limits = limits;
  }

  get way(): Way["kind"] {
    return this.#way.kind;
  }

  get isPaused(): boolean {
    return this.#way.kind === "snapshot" || this.#way.paused;
  }

  get isWindowFull(): boolean {
    const way = this.#way;
    if (way.kind !== "streaming") return false;
    const { inflightMessagesMax, inflightBytesMax } = this.#limits;
    return way.window.length >= inflightMessagesMax || way.windowBytes >= inflightBytesMax;
  }

  resume(): void {
    if (this.#way.kind !== "snapshot") this.#way.paused = false;
  }

  offered(entries: readonly Entry[], commit: number): void {
    const way = this.#way;
    this.sentCommit = commit;
    if (way.kind !== "streaming") {
      this.#way = { kind: "probing", paused: entries.length > 0 };
      return;
    }
    if (entries.length > 0) {
      const bytes = dataBytes(entries);
      this.next += entries.length;
      way.window.push({ lastIndex: this.next - 1, bytes });
      way.windowBytes += bytes;
    }
    way.paused = this.isWindowFull;
  }

  snapshotSent(index: number): void {
    this.#way = { kind: "snapshot", index };
    this.next = index + 1;
    this.sentCommit = index;
  }

  snapshotEnded(arrived: boolean): void {
    if (this.#way.kind !== "snapshot") return;
    const holds = arrived ? Math.max(this.match, this.#way.index) : this.match;
    this.#probe(holds + 1, true);
  }

  messageLost(): void {
    if (this.#way.kind === "streaming") this.#probe(this.match + 1, false);
  }

  /** Returns whether the acknowledgement counts. `firstIndex` is that of the leader's log. */
  acknowledged(index: number, firstIndex: number): boolean {
    const way = this.#way;
    const counts = index > this.match || (index === this.match && way.kind === "probing");
    if (!counts) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    if (way.kind === "streaming") {
      way.paused = false;
      while (way.window[0] !== undefined && way.window[0].lastIndex <= index) {
        way.windowBytes -= way.window[0].bytes;
        way.window.shift();
      }
    } else if (way.kind === "probing" || index + 1 >= firstIndex) {
      this.stream();
    }
    return true;
  }

  /** Returns whether the rejection of the offer after `index` counts. The logs may agree up to `hint`. */
  rejected(index: number, hint: number): boolean {
    if (this.#way.kind === "streaming") {
      if (index <= this.match) return false;
      this.messageLost();
      return true;
    }
    if (index !== this.next - 1) return false;
    const next = Math.min(index, hint + 1);
    this.#goBackTo(Math.max(next, this.match + 1));
    this.resume();
    return true;
  }

  stream(): void {
    this.#way = { kind: "streaming", paused: false, window: [], windowBytes: 0 };
    this.next = this.match + 1;
  }

  #probe(next: number, paused: boolean): void {
    this.#way = { kind: "probing", paused };
    this.#goBackTo(next);
  }

  #goBackTo(next: number): void {
    this.next = next;
    this.sentCommit = Math.min(this.sentCommit, next - 1);
  }
}
