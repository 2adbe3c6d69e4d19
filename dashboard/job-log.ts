import { bytesOf, messagesOf, Refusal } from "./calls.ts";

interface Chunk {
  readonly offset: number;
  readonly data: string;
}

/** What is read of a log that is there already. */
const TAIL_BYTES = 65_536;
const CHARACTERS_MAX = 262_144;

/** The end of what one command of an attempt writes. */
export class JobLog {
  readonly attempt: number;
  readonly command: string;
  readonly output: LogEnd;
  readonly errors: LogEnd;

  constructor(jobId: number, attempt: number, command: string) {
    this.attempt = attempt;
    this.command = command;
    this.output = new LogEnd({ jobId, attempt, command, stream: "STDOUT" });
    this.errors = new LogEnd({ jobId, attempt, command, stream: "STDERR" });
  }

  /** Adds what was written since the last call. */
  async readOn(): Promise<void> {
    await Promise.all([this.output.readOn(), this.errors.readOn()]);
  }
}

class LogEnd {
  text = "";
  readonly #log: object;
  readonly #decoder = new TextDecoder();
  #offset = -TAIL_BYTES;

  constructor(log: object) {
    this.#log = log;
  }

  async readOn(): Promise<void> {
    const request = { ...this.#log, offset: this.#offset };
    for (const { offset, data } of await messagesOf<Chunk>("ReadLog", request).catch(nothingYet)) {
      const bytes = bytesOf(data);
      this.#offset = offset + bytes.length;
      this.text = (this.text + this.#decoder.decode(bytes, { stream: true })).slice(-CHARACTERS_MAX);
    }
  }
}

/** A command has no log before it begins. */
function nothingYet(error: unknown): readonly Chunk[] {
  if (error instanceof Refusal && error.code === "not_found") return [];
  throw error;
}
