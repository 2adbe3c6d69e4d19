import type { Writable } from "node:stream";
import type { Cli } from "../cli.ts";
import { formatBytes } from "../../runtime/byte-size.ts";
import { visible } from "./visible.ts";

const DRAW_EVERY_MS = 100;
const TELL_EVERY_MS = 5_000;
const BAR_COLUMNS = 24;
/** A rate over less time would jump. */
const RATE_AFTER_MS = 1_000;

/** How far a transfer is: a bar that moves on a terminal, and now and then a line in a file. */
export class Progress {
  readonly #stderr: Writable & { readonly isTTY?: boolean; readonly columns?: number | undefined };
  readonly #what: string;
  readonly #bytes: number;
  readonly #startedAt = performance.now();
  #done = 0;
  /** What need not be transferred, and says nothing about the rate. */
  #skipped = 0;
  #toldAt = this.#startedAt;
  #isDrawn = false;

  /**
   * @param what a verb and its object, such as `fetching job 12`
   * @param bytes of the whole transfer
   */
  constructor({ stderr }: Pick<Cli, "stderr">, what: string, bytes: number) {
    this.#stderr = stderr;
    this.#what = visible(what);
    this.#bytes = bytes;
  }

  add(bytes: number): void {
    this.#done += bytes;
    this.#tell();
  }

  /** These bytes are there already. */
  skip(bytes: number): void {
    this.#skipped += bytes;
    this.add(bytes);
  }

  /** Removes the bar, so that other lines can follow. */
  end(): void {
    if (this.#isDrawn) this.#stderr.write("\r\u001B[K");
    this.#isDrawn = false;
  }

  #tell(): void {
    const now = performance.now();
    const isTerminal = this.#stderr.isTTY === true;
    if (now - this.#toldAt < (isTerminal ? DRAW_EVERY_MS : TELL_EVERY_MS)) return;
    this.#toldAt = now;
    const line = `${this.#what}: ${this.#text(now - this.#startedAt)}`;
    if (!isTerminal) {
      this.#stderr.write(`${line}\n`);
      return;
    }
    const share = this.#bytes === 0 ? 0 : Math.min(1, this.#done / this.#bytes);
    const filled = Math.round(share * BAR_COLUMNS);
    const bar = `${"█".repeat(filled)}${"░".repeat(BAR_COLUMNS - filled)} ${line}`;
    this.#stderr.write(`\r${bar.slice(0, (this.#stderr.columns || 80) - 1)}\u001B[K`);
    this.#isDrawn = true;
  }

  #text(passedMs: number): string {
    const share = this.#bytes === 0 ? 100 : Math.min(100, Math.floor((this.#done / this.#bytes) * 100));
    const amount = `${share}%, ${formatBytes(this.#done)} of ${formatBytes(this.#bytes)}`;
    const moved = this.#done - this.#skipped;
    if (passedMs < RATE_AFTER_MS || moved === 0) return amount;
    const rate = moved / (passedMs / 1_000);
    const seconds = Math.ceil(Math.max(0, this.#bytes - this.#done) / rate);
    const left = seconds < 60 ? `${seconds} s` : `${Math.ceil(seconds / 60)} min`;
    return `${amount}, ${formatBytes(rate)}/s, ${left} left`;
  }
}
