/** A shorter value would be found in ordinary output. The search needs at least 7. */
export const MASKED_BYTES_MIN = 8;
/** Output that ends with at least so much of a value may have been cut off in it. */
const CUT_BYTES_MIN = 4;
const WORD_BYTES = 4;
const FILTER_BITS = 16;
const STAR = 0x2a;

interface Candidate {
  readonly pattern: Buffer;
  /** Where the pattern has the word. */
  readonly at: number;
}

/**
 * Overwrites secret values with stars, one for each byte. Each occurrence holds a word that begins at a multiple of four,
 * so the search looks only at those, and its time does not depend on the number of values.
 */
export class Mask {
  /** A value that covers a byte begins at most so many bytes before it. */
  readonly reachBytes: number;
  readonly #patterns: readonly Buffer[];
  readonly #byWord = new Map<number, Candidate[]>();
  /** Spares most words the look into the map. */
  readonly #filter: Uint8Array;

  constructor(values: readonly string[]) {
    this.#patterns = Array.from(new Set(values.flatMap(listSpellings)), (text) => Buffer.from(text));
    this.reachBytes = this.#patterns.reduce((most, { length }) => Math.max(most, length - 1), 0);
    this.#filter = new Uint8Array(this.isEmpty ? 0 : 2 ** FILTER_BITS);
    for (const pattern of this.#patterns)
      for (let at = 0; at < WORD_BYTES; at++) {
        const word = pattern.readInt32LE(at);
        this.#filter[hashWord(word)] = 1;
        this.#byWord.set(word, [...(this.#byWord.get(word) ?? []), { pattern, at }]);
      }
  }

  get isEmpty(): boolean {
    return this.#patterns.length === 0;
  }

  text(text: string): string {
    return this.isEmpty ? text : this.ending(Buffer.from(text)).toString();
  }

  /** A node's report, with its free texts masked. Other strings stay, because a value may equal an image or a command. */
  report<Report>(report: Report): Report {
    if (this.isEmpty) return report;
    return JSON.parse(JSON.stringify(report), (key, value: unknown) => {
      if (key === "otherNames") return (value as readonly string[]).map((name) => this.text(name));
      return (key === "reason" || key === "text") && typeof value === "string" ? this.text(value) : value;
    }) as Report;
  }

  /** Masks whole values. Returns the bytes themselves if they have none. */
  bytes(bytes: Buffer): Buffer {
    if (this.isEmpty) return bytes;
    const [words, filter] = [new DataView(bytes.buffer, bytes.byteOffset, bytes.length), this.#filter];
    let masked: Buffer | undefined;
    for (let offset = 0, last = bytes.length - WORD_BYTES; offset <= last; offset += WORD_BYTES) {
      const word = words.getInt32(offset, true);
      if (filter[hashWord(word)] === 0) continue;
      for (const { pattern, at } of this.#byWord.get(word) ?? [])
        if (countEqual(bytes, offset - at, pattern) === pattern.length)
          (masked ??= Buffer.from(bytes)).fill(STAR, offset - at, offset - at + pattern.length);
    }
    return masked ?? bytes;
  }

  /** As `bytes`, for output after which nothing follows. */
  ending(bytes: Buffer): Buffer {
    const [masked, begun] = [this.bytes(bytes), this.countBegun(bytes)];
    return begun < CUT_BYTES_MIN ? masked : Buffer.from(masked).fill(STAR, bytes.length - begun);
  }

  /** How many of the last bytes may be the beginning of a value. */
  countBegun(bytes: Buffer): number {
    let most = 0;
    for (const pattern of this.#patterns)
      for (let count = Math.min(bytes.length, pattern.length - 1); count > most; count--)
        if (countEqual(bytes, bytes.length - count, pattern) === count) most = count;
    return most;
  }
}

/** Masks a file that comes in pieces, however they are cut. */
export class MaskedPieces {
  /** The offset in the file of the next byte that it gives. */
  offset: number;
  readonly #mask: Mask;
  /** The last bytes that it has taken, and the offset behind them. */
  #recent: Buffer = Buffer.alloc(0);
  #takenTo: number;

  /**
   * @param from the offset of the first piece: 0, or at least `reachBytes` before `start`
   * @param start the first byte to give
   */
  constructor(mask: Mask, from: number, start: number) {
    this.#mask = mask;
    this.#takenTo = from;
    this.offset = Math.max(from, start);
  }

  /** Takes the next piece. Holds back an end that may be the beginning of a value. */
  take(piece: Uint8Array): Buffer {
    const bytes = Buffer.concat([this.#recent, piece]);
    this.#takenTo += piece.length;
    // What is held back may also be the end of another value.
    this.#recent = bytes.subarray(Math.max(0, bytes.length - 2 * this.#mask.reachBytes));
    return this.#give(this.#mask.bytes(bytes), this.#mask.countBegun(bytes));
  }

  /** Gives what was held back. */
  end(): Buffer {
    return this.#give(this.#mask.ending(this.#recent), 0);
  }

  #give(masked: Buffer, heldBytes: number): Buffer {
    const given = masked.subarray(masked.length - (this.#takenTo - this.offset), masked.length - heldBytes);
    this.offset += given.length;
    return given;
  }
}

/** Programs print a value as it is, in JSON or in a URL. They indent its lines, or join them with `\n`. */
function listSpellings(value: string): readonly string[] {
  return [value, ...value.split(/[\r\n]/)]
    .map((text) => text.trim().toWellFormed())
    .filter((text) => Buffer.byteLength(text) >= MASKED_BYTES_MIN)
    .flatMap((text) => [text, JSON.stringify(text).slice(1, -1), encodeURIComponent(text)]);
}

function hashWord(word: number): number {
  return Math.imul(word, 0x9e3779b1) >>> (32 - FILTER_BITS);
}

/** How many bytes from `start` on are those of the pattern. */
function countEqual(bytes: Buffer, start: number, pattern: Buffer): number {
  let count = 0;
  while (count < pattern.length && bytes[start + count] === pattern[count]) count++;
  return count;
}
