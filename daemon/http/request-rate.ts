/** What one caller may send at once, and then for each second. */
const BURST = 3_000;
const PER_SECOND = 300;
const CALLERS_MAX = 10_000;

/** Counts the requests of each address, so that no caller keeps the leader busy for all others. */
export class RequestRate {
  readonly #callers = new Map<string, { left: number; at: number }>();
  readonly #now: () => number;

  /** @param now ms on a clock that never goes back */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Takes note of a request, and returns whether it is within the limit. */
  permits(address: string): boolean {
    const now = this.#now();
    const known = this.#callers.get(address) ?? { left: BURST, at: now };
    const left = Math.min(BURST, known.left + ((now - known.at) / 1_000) * PER_SECOND);
    this.#callers.delete(address);
    this.#callers.set(address, { left: Math.max(0, left - 1), at: now });
    // The first one is the one that has been silent for longest.
    const [oldest] = this.#callers.keys();
    if (this.#callers.size > CALLERS_MAX && oldest !== undefined) this.#callers.delete(oldest);
    return left >= 1;
  }
}
