import type { ReadLogRequest } from "../proto/gen/gpumesh/v1/ReadLogRequest.ts";
import { bytesOf, Refusal, streamMessages } from "./calls.ts";

interface Chunk {
  readonly offset: number;
  readonly data: string;
  readonly mayBeTruncated: boolean;
  readonly hasGap: boolean;
}

/** Reads one stream of a command's output, each byte at most once. */
export class LogFollower {
  /** It was last read from a copy that may lack the last lines. */
  mayBeTruncated = false;
  /** Its node has dropped a part at the log limit. */
  hasGap = false;
  /** Of the next byte to read. */
  offset = 0;
  readonly #log: ReadLogRequest;

  constructor(log: ReadLogRequest) {
    this.#log = log;
  }

  /** The last `bytesMax` of the new bytes. Asks for the size first: a job may have written gigabytes while the page was hidden. */
  async *readOn(bytesMax: number): AsyncGenerator<{ bytes: Uint8Array; isAfterGap: boolean }, void> {
    let last: Chunk | undefined;
    for await (const chunk of this.#read({ offset: -1 })) last ??= chunk;
    if (last === undefined || last.offset < this.offset) return;
    for await (const chunk of this.#read({ offset: Math.max(this.offset, last.offset - bytesMax) })) {
      const [bytes, isAfterGap] = [bytesOf(chunk.data), chunk.offset > this.offset];
      this.offset = chunk.offset + bytes.length;
      yield { bytes, isAfterGap };
    }
  }

  /** How much had been written at this time, to within a second; undefined if nothing has followed yet. */
  async findOffset(sinceMs: number): Promise<number | undefined> {
    for await (const { offset } of this.#read({ sinceMs })) return offset;
    return undefined;
  }

  async *#read(from: ReadLogRequest): AsyncGenerator<Chunk, void> {
    const stop = new AbortController();
    let mayBeTruncated = false;
    try {
      for await (const chunk of streamMessages<Chunk>("ReadLog", { ...this.#log, ...from }, stop.signal)) {
        mayBeTruncated ||= chunk.mayBeTruncated;
        this.hasGap ||= chunk.hasGap;
        if (chunk.data !== "") yield chunk;
      }
      this.mayBeTruncated = mayBeTruncated;
    } catch (error) {
      // A command has no log before it begins.
      if (!(error instanceof Refusal && error.code === "not_found")) throw error;
    } finally {
      stop.abort();
    }
  }
}
