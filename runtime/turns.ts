import { setImmediate as nextTurn } from "node:timers/promises";

/** Gives each caller its own turn of the event loop, so that other work comes between them. */
export class Turns {
  #last: Promise<unknown> = Promise.resolve();

  async next(): Promise<void> {
    const turn = this.#last.then(() => nextTurn());
    this.#last = turn;
    await turn;
  }
}
