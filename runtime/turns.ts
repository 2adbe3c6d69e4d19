import { setImmediate as nextTurn } from "node:timers/promises";

const TURN_MS_MAX = 50;

/** Gives each caller its own turn of the event loop, so that other work comes between them. */
export class Turns {
  #last: Promise<unknown> = Promise.resolve();

  async next(): Promise<void> {
    const turn = this.#last.then(() => nextTurn());
    this.#last = turn;
    await turn;
  }
}

let turnBegunAt = 0;

/** To be awaited for each file of a long loop, so that the process answers keepalives and other calls on a slow disk too. */
export async function shareThread(): Promise<void> {
  if (Math.abs(performance.now() - turnBegunAt) < TURN_MS_MAX) return;
  await nextTurn();
  turnBegunAt = performance.now();
}
