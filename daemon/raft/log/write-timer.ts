const REMEMBERED_WRITES = 16;
/** A write may queue behind another user of the database, so it can take twice as long as the last one. */
const SLOWDOWN_MAX = 3;
/** After this many election timeouts a write hangs, however slow the disk has been. */
const WRITE_ELECTIONS_MAX = 10;

/**
 * Tells a disk that hangs from one that is slow. A write hangs when it has taken an election timeout, and also much
 * longer than each recent write. A fixed limit would silence the member at every write of a disk that stays slow.
 */
export class WriteTimer {
  readonly #electionTicks: number;
  readonly #recentTicks: number[] = [];
  #ticks = 0;
  #ticksMax: number;

  constructor(electionTicks: number) {
    this.#electionTicks = electionTicks;
    this.#ticksMax = electionTicks;
  }

  get hangs(): boolean {
    return this.#ticks >= this.#ticksMax;
  }

  /** A tick has passed during a write. */
  tick(): void {
    this.#ticks++;
  }

  written(): void {
    this.#recentTicks.push(this.#ticks);
    if (this.#recentTicks.length > REMEMBERED_WRITES) this.#recentTicks.shift();
    this.#ticks = 0;
    const slowest = Math.max(...this.#recentTicks);
    const allowed = Math.max(SLOWDOWN_MAX * slowest, this.#electionTicks);
    this.#ticksMax = Math.min(allowed, WRITE_ELECTIONS_MAX * this.#electionTicks);
  }
}
