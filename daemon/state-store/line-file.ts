import { createReadStream } from "node:fs";
import { rename, stat } from "node:fs/promises";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { appendLines } from "../../runtime/node-files.ts";
import { hasErrorCode } from "../../runtime/errors.ts";

const WRITE_DELAY_MS = 100;

/** Notes on this machine's disk, one line of JSON each. The newest stay: up to `bytesMax`, and as many again before. */
export class LineFile<Note extends object> {
  readonly #path: string;
  readonly #bytesMax: number;
  readonly #onTrouble: (error: unknown) => void;
  readonly #waiting: string[] = [];
  #writing: Promise<void> | null = null;
  #failed = false;

  /** @param onTrouble called once when notes begin to get lost, because a full disk stops nobody from working */
  constructor(path: string, bytesMax: number, onTrouble: (error: unknown) => void) {
    this.#path = path;
    this.#bytesMax = bytesMax;
    this.#onTrouble = onTrouble;
  }

  add(note: Note): void {
    this.#waiting.push(`${JSON.stringify(note)}\n`);
    this.#writing ??= this.#writeAll();
  }

  /** All notes, the oldest first. */
  async *notes(): AsyncGenerator<Note> {
    await this.#writing;
    for (const path of [`${this.#path}.old`, this.#path])
      for await (const line of linesOf(path)) {
        const note = parsed(line);
        if (note !== null) yield note as Note;
      }
  }

  /** Resolves when all notes are on disk. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      await sleep(WRITE_DELAY_MS);
      await this.#write(this.#waiting.splice(0).join(""));
    }
    this.#writing = null;
  }

  async #write(text: string): Promise<void> {
    try {
      await appendLines(this.#path, text);
      if ((await stat(this.#path)).size > this.#bytesMax) await rename(this.#path, `${this.#path}.old`);
      this.#failed = false;
    } catch (error) {
      if (!this.#failed) this.#onTrouble(error);
      this.#failed = true;
    }
  }
}

async function* linesOf(path: string): AsyncGenerator<string> {
  try {
    yield* createInterface({ input: createReadStream(path, "utf8"), crlfDelay: Infinity });
  } catch (error) {
    if (!hasErrorCode(error, "ENOENT")) throw error;
  }
}

/** Null for a line that a kill or a power cut has torn. */
function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}
