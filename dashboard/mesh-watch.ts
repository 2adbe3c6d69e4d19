import { listen } from "./calls.ts";

const RETRY_MS = 2_000;

/** The one stream by which the mesh says that something has changed. */
export class MeshWatch {
  /** While it is not, the page has to ask. */
  isLive = false;
  readonly #changed: () => void;
  #ending: AbortController | null = null;
  #notBeforeMs = 0;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** Opens the stream, unless it is open or has just failed. */
  open(): void {
    if (this.#ending !== null || performance.now() < this.#notBeforeMs) return;
    this.#ending = new AbortController();
    const { signal } = this.#ending;
    const heard = (): void => {
      this.isLive = true;
      this.#changed();
    };
    const ended = (): void => {
      if (this.isLive && !signal.aborted) this.#changed();
      this.isLive = false;
      this.#ending = null;
      this.#notBeforeMs = performance.now() + RETRY_MS;
    };
    listen("WatchMesh", heard, signal).then(ended, ended);
  }

  /** A browser has only six connections to a server, for all its tabs. */
  close(): void {
    this.#ending?.abort();
  }
}
