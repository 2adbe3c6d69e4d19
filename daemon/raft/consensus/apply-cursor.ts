import { bytesWithOverhead } from "./entry.ts";
import type { Entry } from "./entry.ts";
import type { MemberLog } from "./member-log.ts";

/** Hands out committed entries to be applied, within a limit on those that are not reported as applied yet. */
export class ApplyCursor {
  readonly #log: MemberLog;
  readonly #bytesMax: number;
  #applied: number;
  #handedOutTo: number;
  #bytesOut = 0;
  #heldBack = false;

  constructor(log: MemberLog, applied: number, bytesMax: number) {
    this.#log = log;
    this.#bytesMax = bytesMax;
    this.#applied = applied;
    this.#handedOutTo = applied;
  }

  get applied(): number {
    return this.#applied;
  }

  get hasEntries(): boolean {
    if (this.#heldBack || this.#bytesOut >= this.#bytesMax || this.#log.waitsForSnapshot) return false;
    return this.#handedOutTo < this.#log.applicableTo;
  }

  take(): readonly Entry[] {
    if (!this.hasEntries) return [];
    const last = this.#log.applicableTo;
    const entries = this.#log.read(this.#handedOutTo + 1, last, this.#bytesMax - this.#bytesOut);
    this.#handedOutTo += entries.length;
    this.#bytesOut += bytesWithOverhead(entries);
    this.#heldBack = this.#handedOutTo < last;
    return entries;
  }

  /** The state has reached `index`, by these entries or by a snapshot. */
  advance(index: number, entries: readonly Entry[]): void {
    this.#applied = Math.max(this.#applied, index);
    this.#handedOutTo = Math.max(this.#handedOutTo, index);
    this.#bytesOut -= bytesWithOverhead(entries);
    this.#heldBack = false;
  }

  /** Whether a change of membership is committed and not applied. */
  hasChangeAhead(): boolean {
    let next = this.#applied + 1;
    while (next <= this.#log.commit) {
      const entries = this.#log.read(next, this.#log.commit, this.#bytesMax);
      if (entries.some(({ type }) => type !== "EntryNormal")) return true;
      next += entries.length;
    }
    return false;
  }
}
