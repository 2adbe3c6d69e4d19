import { setTimeout as sleep } from "node:timers/promises";

/** Looks take at most a quarter of the thread's time. */
const PAUSE_PER_WORK = 3;

/** One costly look, as through /proc, for all who wait for it. Each caller gets a look that began after its call. */
export class SharedLook<T> {
  readonly #look: () => T;
  #next: Promise<T> | null = null;
  #notBeforeMs = 0;

  constructor(look: () => T) {
    this.#look = look;
  }

  next(): Promise<T> {
    return (this.#next ??= this.#lookSoon());
  }

  async #lookSoon(): Promise<T> {
    await sleep(Math.max(0, this.#notBeforeMs - performance.now()));
    this.#next = null;
    const beganMs = performance.now();
    const found = this.#look();
    this.#notBeforeMs = beganMs + (1 + PAUSE_PER_WORK) * (performance.now() - beganMs);
    return found;
  }
}
