/** Unused bandwidth is saved up for this long, so that late timers do not lower the rate. */
const BURST_MS = 50;

/** Caps the rate of all streams that share it. */
export class Throttle {
  readonly #bytesPerMs: number;
  #paidAt = -Infinity;

  constructor(bytesPerSecond: number) {
    this.#bytesPerMs = bytesPerSecond / 1_000;
  }

  /** Counts these bytes, and returns how many ms their stream has to pause. */
  charge(bytes: number, now = performance.now()): number {
    this.#paidAt = Math.max(this.#paidAt, now - BURST_MS) + bytes / this.#bytesPerMs;
    return Math.max(0, this.#paidAt - now);
  }
}

export interface Throttles {
  readonly sending: Throttle;
  readonly receiving: Throttle;
}
