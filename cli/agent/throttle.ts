const ACTIVE_MAX = 8;
/** A command that takes longer waits for something, and must not hold up the others. */
const TURN_MS_MAX = 1_000;

/**
 * Lets a few commands begin at a time. Hundreds at once would each open a connection, and make nodes miss the deadline of
 * their search for the job's folder.
 */
export class Throttle {
  readonly #waiting: (() => void)[] = [];
  #active = 0;

  /** Waits for a turn. Returns the function that ends it, which may be called again. */
  async enter(): Promise<() => void> {
    if (this.#active < ACTIVE_MAX) this.#active++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const turn = Promise.withResolvers<void>();
    const timer = setTimeout(turn.resolve, TURN_MS_MAX);
    void turn.promise.then(() => {
      clearTimeout(timer);
      const next = this.#waiting.shift();
      if (next === undefined) this.#active--;
      else next();
    });
    return turn.resolve;
  }
}
