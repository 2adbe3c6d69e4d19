/** The most bytes that the unfinished lines of all streams may hold together, unless a caller gives another number. */
export const HELD_BYTES_MAX = 128 * 1024 * 1024;
const LINE_FEED = 0x0a;
const NEW_LINE = Buffer.from("\n");

/** The memory that several prefixers share for lines that have not ended yet. */
export class LineBudget {
  #freeBytes: number;

  constructor(bytes = HELD_BYTES_MAX) {
    this.#freeBytes = bytes;
  }

  /** Returns false, and takes nothing, if less than that is left. */
  take(bytes: number): boolean {
    if (bytes > this.#freeBytes) return false;
    this.#freeBytes -= bytes;
    return true;
  }

  giveBack(bytes: number): void {
    this.#freeBytes += bytes;
  }
}

/**
 * Puts a name before each line of a stream of bytes. Returns only whole lines, so that the lines of several streams can
 * be mixed. `end` returns the rest as a line. A line that needs more than the free memory is cut in two.
 */
export class LinePrefixer {
  readonly #prefix: Buffer;
  readonly #budget: LineBudget;
  /**
   * The beginning of a line, in the first `#length` bytes. The buffer doubles when it is full, so bytes are seldom
   * copied.
   */
  #held: Buffer = Buffer.alloc(0);
  #length = 0;

  constructor(prefix: string, budget = new LineBudget()) {
    this.#prefix = Buffer.from(prefix);
    this.#budget = budget;
  }

  /** The lines that `data` completes. */
  add(data: Uint8Array): Buffer {
    const lines: Uint8Array[] = [];
    let start = 0;
    for (let feed = data.indexOf(LINE_FEED); feed !== -1; feed = data.indexOf(LINE_FEED, start)) {
      lines.push(...this.#line(data.subarray(start, feed)));
      start = feed + 1;
    }
    const rest = data.subarray(start);
    if (this.#budget.take(rest.length)) this.#hold(rest);
    else lines.push(...this.#line(rest));
    return Buffer.concat(lines);
  }

  /** The bytes after the last line feed, as a line; empty if there are none. */
  end(): Buffer {
    return Buffer.concat(this.#length === 0 ? [] : this.#line(new Uint8Array()));
  }

  #line(end: Uint8Array): readonly Uint8Array[] {
    const begin = this.#held.subarray(0, this.#length);
    this.#budget.giveBack(this.#length);
    this.#held = Buffer.alloc(0);
    this.#length = 0;
    return [this.#prefix, begin, end, NEW_LINE];
  }

  #hold(bytes: Uint8Array): void {
    const length = this.#length + bytes.length;
    if (length > this.#held.length) {
      const larger = Buffer.allocUnsafe(Math.max(length, 2 * this.#held.length));
      this.#held.copy(larger, 0, 0, this.#length);
      this.#held = larger;
    }
    this.#held.set(bytes, this.#length);
    this.#length = length;
  }
}
