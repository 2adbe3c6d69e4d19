import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "../../../runtime/backoff.ts";

const BACKOFF = { firstMs: 50, maxMs: 500 };

/** Repeats work that fails because the disk is full, until it succeeds. */
export class FullDiskRetry {
  #waitUntilMs: number;

  /** @param waitMs how long to wait for space, from now on; after that the work fails with its last error */
  constructor(waitMs: number) {
    this.#waitUntilMs = performance.now() + waitMs;
  }

  /** Changes how long to wait for space, from now on. This also applies to work that already waits. */
  waitFor(ms: number): void {
    this.#waitUntilMs = performance.now() + ms;
  }

  /** @param work must be safe to repeat after a failure */
  async untilDone<T>(work: () => Promise<T>): Promise<T> {
    for (let failures = 1; ; failures++) {
      try {
        return await work();
      } catch (error) {
        if (!isDiskFull(error) || performance.now() >= this.#waitUntilMs) throw error;
        await sleep(backoffMs(BACKOFF, failures));
      }
    }
  }
}

/**
 * LevelDB gives no code, only the text of strerror (util/env_posix.cc, IOError), possibly as the cause of another
 * error.
 */
function isDiskFull(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if ("code" in error && (error.code === "ENOSPC" || error.code === "EDQUOT")) return true;
  return /No space left on device|Disk quota exceeded/.test(error.message) || isDiskFull(error.cause);
}
