import { formatBytes } from "../../runtime/byte-size.ts";

/** A rate over less time says little. */
const RATE_AFTER_MS = 1_000;

/** Counts the bytes of a long transfer, for users. */
export class ProgressMeter {
  readonly #totalBytes: number;
  readonly #beganMs = performance.now();
  #bytes = 0;
  #movedMs = performance.now();

  constructor(totalBytes: number) {
    this.#totalBytes = totalBytes;
  }

  readonly add = (bytes: number): void => {
    this.#bytes = Math.min(this.#totalBytes, this.#bytes + bytes);
    this.#movedMs = performance.now();
  };

  get bytesLeft(): number {
    return this.#totalBytes - this.#bytes;
  }

  get idleMs(): number {
    return performance.now() - this.#movedMs;
  }

  /** Such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`. */
  get text(): string {
    const ms = performance.now() - this.#beganMs;
    const done = `${formatBytes(this.#bytes)} of ${formatBytes(this.#totalBytes)}`;
    if (ms < RATE_AFTER_MS || this.#bytes === 0) return done;
    const seconds = Math.ceil(((this.#totalBytes - this.#bytes) * ms) / this.#bytes / 1_000);
    const left = seconds < 120 ? `${seconds}s` : `${Math.round(seconds / 60)}m`;
    return `${done}, ${formatBytes(Math.round((1_000 * this.#bytes) / ms))}/s, ${left} left`;
  }
}
