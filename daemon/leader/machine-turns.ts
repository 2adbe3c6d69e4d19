/** After repeated refusals, a deletion waits at most this many intervals between lists. */
const INTERVALS_MAX = 8;

interface Turn {
  readonly triedAt: number;
  readonly refusals: number;
  readonly pauseMs: number;
}

const UNTRIED: Turn = { triedAt: 0, refusals: 0, pauseMs: 0 };

/** Orders the calls to a provider, so that machines which it does not delete hold up no other. */
export class Turns {
  readonly #turns = new Map<string, Turn>();

  /** The machines that are not backing off, the least recently tried first. Forgets those that are not named. */
  due<Work>(changes: ReadonlyMap<string, Work>, now: number): readonly (readonly [string, Work])[] {
    for (const name of this.#turns.keys()) if (!changes.has(name)) this.#turns.delete(name);
    return [...changes]
      .filter(([name]) => Math.abs(now - this.#of(name).triedAt) >= this.#of(name).pauseMs)
      .toSorted(([a], [b]) => this.#of(a).triedAt - this.#of(b).triedAt);
  }

  noteDone(name: string, now: number): void {
    this.#turns.set(name, { ...UNTRIED, triedAt: now });
  }

  noteRefusal(name: string, now: number, listEveryMs: number): void {
    const { refusals } = this.#of(name);
    // The first pause ends before the next regular list.
    const intervals = Math.min(2 ** (refusals - 1), INTERVALS_MAX);
    this.#turns.set(name, { triedAt: now, refusals: refusals + 1, pauseMs: intervals * listEveryMs });
  }

  #of(name: string): Turn {
    return this.#turns.get(name) ?? UNTRIED;
  }
}
