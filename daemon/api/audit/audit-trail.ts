import type { Logger } from "../../../runtime/logger.ts";
import { LineFile } from "../../state-store/line-file.ts";

/** What somebody did, or was refused, through this daemon. */
export interface AuditNote {
  readonly atMs: number;
  /** Empty if nobody is known by what the caller showed. */
  readonly user: string;
  readonly from: string;
  readonly call: string;
  readonly subject: string;
  /** Empty if it was done. */
  readonly refusal: string;
}

export interface AuditWish {
  readonly user: string;
  readonly sinceMs: number;
  readonly limit: number;
}

/** As many again are in the file before it. */
export const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** Strangers who try again and again must not push out what users did. */
const SAME_STRANGER_MS = 60_000;
const STRANGERS_MAX = 1_000;

/** The notes on this machine's disk, one line each. The newest 64 to 128 MB stay. */
export class AuditTrail {
  readonly #file: LineFile<AuditNote>;
  readonly #log: Logger;
  readonly #strangers = new Map<string, number>();

  constructor(path: string, log: Logger, bytesMax = FILE_BYTES_MAX) {
    const lost = (error: unknown): void =>
      log(`cannot write to the audit log, so new entries are lost: ${String(error)}`, "error");
    this.#file = new LineFile(path, bytesMax, lost);
    this.#log = log;
  }

  /** Somebody without a name is noted once a minute for the same refusal. */
  note(note: AuditNote): void {
    if (note.user === "" && this.#isRepeated(note)) return;
    this.#file.add(note);
  }

  /** Notes a caller who did not even get a connection. */
  noteConnection(refusal: string, from: string): void {
    this.#log(`refused a connection from ${from}: ${refusal}`, "warn");
    this.note({ atMs: Date.now(), user: "", from, call: "connect", subject: "", refusal });
  }

  /** The newest notes that fit the wish, the oldest first. */
  async read({ user, sinceMs, limit }: AuditWish): Promise<readonly AuditNote[]> {
    let found: AuditNote[] = [];
    for await (const note of this.#file.notes()) {
      if (note.atMs < sinceMs || (user !== "" && note.user !== user)) continue;
      found.push(note);
      if (found.length >= 2 * limit) found = found.slice(-limit);
    }
    return found.slice(-limit);
  }

  /** Resolves when all notes are on disk. */
  async flush(): Promise<void> {
    await this.#file.flush();
  }

  #isRepeated({ atMs, from, call, refusal }: AuditNote): boolean {
    const key = JSON.stringify([from.replace(/:\d+$/, ""), call, refusal]);
    const last = this.#strangers.get(key) ?? -Infinity;
    if (atMs - last < SAME_STRANGER_MS) return true;
    this.#strangers.delete(key);
    this.#strangers.set(key, atMs);
    const [oldest] = this.#strangers.keys();
    if (this.#strangers.size > STRANGERS_MAX && oldest !== undefined) this.#strangers.delete(oldest);
    return false;
  }
}
