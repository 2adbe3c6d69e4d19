import { write, type Cli } from "../cli.ts";

/** The most bytes that the unfinished lines of all sources may hold together. */
export const HELD_BYTES_MAX = 128 * 1024 * 1024;
/** A longer line waits for its end, because each interruption prints an unfinished line again. */
const SHOWN_EARLY_BYTES_MAX = 4_096;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const ERASE_LINE = "\r\u001B[K";

type Stream = "stdout" | "stderr";

interface Source {
  readonly stream: Stream;
  readonly prefix: Buffer;
  /** Its unfinished line, from the last carriage return that text has followed. */
  pieces: Uint8Array[];
  bytes: number;
  isRedrawn: boolean;
}

/**
 * Writes the output of several sources, each line behind its source's prefix. No line has bytes of two sources. So an unfinished
 * line waits for its end, unless it goes to a terminal or is redrawn, as a progress bar is. Then it is shown at once, and again after
 * another source has interrupted it. A line that needs more than the free memory is cut in two.
 */
export class LineMixer {
  readonly #cli: Pick<Cli, Stream>;
  readonly #sources = new Map<string, Source>();
  #freeBytes: number;
  /** The unfinished line that was written last, and how many of its pieces. */
  #open: { readonly source: Source; readonly shown: number } | null = null;
  readonly #due: { readonly stream: Stream; readonly pieces: Uint8Array[] }[] = [];

  constructor(cli: Pick<Cli, Stream>, heldBytesMax = HELD_BYTES_MAX) {
    this.#cli = cli;
    this.#freeBytes = heldBytesMax;
  }

  add(stream: Stream, prefix: string, data: Uint8Array): Promise<void> {
    const key = `${stream} ${prefix}`;
    const source = this.#sources.get(key) ?? {
      stream,
      prefix: Buffer.from(prefix),
      pieces: [],
      bytes: 0,
      isRedrawn: false,
    };
    this.#sources.set(key, source);
    for (const piece of splitAfterLineEnds(data)) {
      if (source.pieces.at(-1)?.at(-1) === CARRIAGE_RETURN && piece[0] !== LINE_FEED) this.#redraw(source);
      source.pieces.push(piece);
      source.bytes += piece.length;
      this.#freeBytes -= piece.length;
      if (piece.at(-1) === LINE_FEED) this.#finish(source);
    }
    const isLive = source.isRedrawn || data.at(-1) === CARRIAGE_RETURN || this.#isTerminal(stream);
    if (this.#freeBytes < 0) this.#endLine(source);
    else if (isLive && source.bytes > 0 && source.bytes <= SHOWN_EARLY_BYTES_MAX) this.#show(source);
    return this.#flush();
  }

  /** Ends the unfinished lines of the sources whose prefixes are given, or of all. */
  end(prefixes?: ReadonlySet<string>): Promise<void> {
    for (const [key, source] of this.#sources) {
      if (prefixes?.has(source.prefix.toString()) === false) continue;
      this.#endLine(source);
      this.#sources.delete(key);
    }
    return this.#flush();
  }

  #redraw(source: Source): void {
    this.#show(source);
    this.#release(source);
    source.isRedrawn = true;
    this.#open = { source, shown: 0 };
  }

  #endLine(source: Source): void {
    if (source.bytes === 0) return;
    source.pieces.push(Buffer.of(LINE_FEED));
    this.#finish(source);
  }

  #finish(source: Source): void {
    this.#show(source);
    this.#release(source);
    source.isRedrawn = false;
    this.#open = null;
  }

  #release(source: Source): void {
    this.#freeBytes += source.bytes;
    source.pieces = [];
    source.bytes = 0;
  }

  #show(source: Source): void {
    const { source: last = source, shown = 0 } = this.#open ?? {};
    if (last !== source)
      this.#queue(last.stream, [Buffer.from(this.#isTerminal(last.stream) ? ERASE_LINE : "\n")]);
    const from = last === source ? shown : 0;
    this.#queue(source.stream, from === 0 ? [source.prefix, ...source.pieces] : source.pieces.slice(from));
    this.#open = { source, shown: source.pieces.length };
  }

  #isTerminal(stream: Stream): boolean {
    return this.#cli[stream].columns !== undefined;
  }

  #queue(stream: Stream, pieces: readonly Uint8Array[]): void {
    const last = this.#due.at(-1);
    if (last?.stream === stream) for (const piece of pieces) last.pieces.push(piece);
    else this.#due.push({ stream, pieces: [...pieces] });
  }

  async #flush(): Promise<void> {
    await Promise.all(
      this.#due.splice(0).map(({ stream, pieces }) => write(this.#cli[stream], Buffer.concat(pieces))),
    );
  }
}

/** Each piece but the last ends with a line feed or a carriage return. */
function* splitAfterLineEnds(data: Uint8Array): Generator<Uint8Array> {
  let start = 0;
  for (let at = 0; at < data.length; at++) {
    if (data[at] !== LINE_FEED && data[at] !== CARRIAGE_RETURN) continue;
    yield data.subarray(start, at + 1);
    start = at + 1;
  }
  // A copy, so that a short rest does not keep its whole chunk in memory.
  if (start < data.length) yield Buffer.from(data.subarray(start));
}
