import type { Leadership, Store } from "../../state-store/store.ts";

/** An election is faster than this, unless a majority of the voters is away. */
const HOLD_MS_MAX = 2_000;
/** The most calls that wait at one time. A further call is not held. */
const HELD_CALLS_MAX = 4_096;

/**
 * The time until which a call may be held, of `performance.now()`. A call is held for at most half of the time that its
 * caller waits, so that the caller still gets an answer that explains the failure.
 */
export function heldUntil(call: { getDeadline(): Date | number }): number {
  const leftMs = Number(call.getDeadline()) - Date.now();
  return performance.now() + Math.min(HOLD_MS_MAX, leftMs / 2);
}

/**
 * Holds calls while there is no leader to carry them out. During a change of leader the caller then waits only for the
 * election, not also for the pause before its next try.
 */
export class LeaderWait {
  readonly #store: () => Store | null;
  readonly #self: () => number | null;
  #held = 0;

  /** @param self this daemon's raft number; null while it is not known */
  constructor(store: () => Store | null, self: () => number | null) {
    this.#store = store;
    this.#self = self;
  }

  /**
   * Resolves when this daemon leads and has applied everything before its term, or when it knows another leader or term
   * than `refused`. It resolves at `deadline` (of `performance.now()`) at the latest. A daemon without a replica does
   * not wait, because it does not hear of elections.
   */
  async settled(refused: Leadership | null, deadline: number): Promise<void> {
    const store = this.#store();
    const waitMs = deadline - performance.now();
    if (store === null || this.#isSettled(store.leadership(), refused)) return;
    if (waitMs <= 0 || this.#held >= HELD_CALLS_MAX) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, waitMs);
    const unsubscribe = store.onLeadership((leadership) => {
      if (this.#isSettled(leadership, refused)) resolve();
    });
    this.#held++;
    await promise;
    this.#held--;
    clearTimeout(timer);
    unsubscribe();
  }

  #isSettled(now: Leadership, refused: Leadership | null): boolean {
    if (now.leads) return true;
    // A new leader cannot answer until it has applied everything before its term.
    if (now.leader === null || now.leader === this.#self()) return false;
    return now.leader !== refused?.leader || now.term !== refused.term;
  }
}
