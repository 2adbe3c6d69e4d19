import { failedTriesIn, lastErrorIn } from "../buckets/rclone-log.ts";
import type { UnsavedFile } from "./unsaved.ts";

/** Until then, an upload that begins anew counts as progress. */
const TRIES_MAX = 3;
/** Less than this may be no more than questions to a server that is not there. */
const SENT_BYTES_MIN = 65_536;

/** How far the upload of a volume's files is, and for how long it has got nowhere. */
export class SaveProgress {
  readonly #path: string;
  /** When there last was progress, on the clock of `look`. */
  #movedAt: number;
  #files: readonly UnsavedFile[] = [];
  #sentBytes = 0;
  #log = "";

  constructor(path: string, now: number) {
    this.#path = path;
    this.#movedAt = now;
  }

  /**
   * @param sentBytes by the helper, ever
   * @param log the end of what the helper has logged
   * @returns for how long there has been no progress, in ms
   */
  look(now: number, unsaved: readonly UnsavedFile[], sentBytes: number, log: string): number {
    const isSending = sentBytes - this.#sentBytes >= SENT_BYTES_MIN;
    if (unsaved.length < this.#files.length || (isSending && failedTriesIn(log) < TRIES_MAX))
      this.#movedAt = now;
    if (isSending) this.#sentBytes = sentBytes;
    this.#files = unsaved;
    this.#log = log;
    return now - this.#movedAt;
  }

  get trouble(): string {
    return lastErrorIn(this.#log) ?? "the volume's server does not answer";
  }

  get text(): string {
    const bytes = this.#files.reduce((sum, file) => sum + file.bytes, 0);
    const files = this.#files.length === 1 ? "1 file" : `${this.#files.length} files`;
    const error = failedTriesIn(this.#log) > 0 ? `, after an error: ${lastErrorIn(this.#log)}` : "";
    return `is saving ${files} (${(bytes / 1e6).toFixed(1)} MB) to volume ${this.#path}${error}`;
  }
}
