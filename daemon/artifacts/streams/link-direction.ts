import { BLOCK_BYTES } from "../../../transfer/manifest.ts";

/** Manifests and small snapshots are no reason to stop. */
const BUSY_BYTES_MIN = BLOCK_BYTES / 2;
/** A transfer that moves nothing for so long is over. */
export const QUIET_MS = 2_000;

/** One direction of this node's link. A prefetch may use it only while no other transfer does. */
export class LinkDirection {
  #idle = new AbortController();
  #bytes = 0;
  #movedAtMs = -Infinity;

  /** Another transfer has moved so many more bytes. */
  readonly count = (bytes: number): void => {
    this.#forgetIfQuiet();
    this.#bytes += bytes;
    // Small transfers must not keep a large one that has ended from being forgotten.
    if (bytes >= BUSY_BYTES_MIN || this.#bytes === bytes) this.#movedAtMs = performance.now();
    if (this.#bytes >= BUSY_BYTES_MIN) this.#idle.abort(new Error("other transfers use the link"));
  };

  /** Aborts when other transfers use the link, which they may already do. */
  whileIdle(): AbortSignal {
    this.#forgetIfQuiet();
    return this.#idle.signal;
  }

  #forgetIfQuiet(): void {
    if (performance.now() - this.#movedAtMs < QUIET_MS) return;
    this.#bytes = 0;
    if (this.#idle.signal.aborted) this.#idle = new AbortController();
  }
}
