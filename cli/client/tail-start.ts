const FIRST_LOOK_BYTES = 65_536;
/** A progress bar draws itself again and again in one line, which may be most of a log. */
export const TAIL_BYTES_MAX = 64 * 1_048_576;
/** Raises the limit for very many lines, so that ordinary ones are never cut. */
export const TAIL_BYTES_PER_LINE = 1_024;
const LINE_FEED = 10;

interface Piece {
  readonly offset: number;
  readonly data: Uint8Array;
}

interface TailLimit {
  /** Lines that are longer together are cut at the front. */
  readonly bytesMax?: number;
  readonly onCut?: (() => void) | undefined;
}

/**
 * Where the last lines of a log or file begin. Looks at its end, and further back only if the lines are long.
 *
 * @param open gives the text from a negative offset on, which counts from the end
 */
export async function tailStart(
  open: (offset: number) => AsyncIterable<Piece>,
  lines: number,
  { bytesMax = Math.max(TAIL_BYTES_MAX, lines * TAIL_BYTES_PER_LINE), onCut }: TailLimit = {},
): Promise<number> {
  for (let look = FIRST_LOOK_BYTES; ; look = Math.min(look * 8, bytesMax)) {
    const { start, found } = await findLastLines(open(-look), lines);
    if (found !== undefined || start === 0) return found ?? 0;
    if (look < bytesMax) continue;
    onCut?.();
    return start;
  }
}

/** The offset of the pieces, and that of their last lines if they have so many whole ones. Keeps none of the text. */
async function findLastLines(
  pieces: AsyncIterable<Piece>,
  lines: number,
): Promise<{ readonly start: number; readonly found: number | undefined }> {
  let start: number | undefined;
  let end = 0;
  let begins: number[] = [];
  for await (const { offset, data } of pieces) {
    // For an empty log, a node repeats the negative offset.
    const first = Math.max(0, offset);
    start ??= first;
    end = first + data.length;
    for (let at = data.indexOf(LINE_FEED); at !== -1; at = data.indexOf(LINE_FEED, at + 1))
      begins.push(first + at + 1);
    if (begins.length > 2 * (lines + 1)) begins = begins.slice(-(lines + 1));
  }
  // A line feed at the very end begins no line.
  if (begins.at(-1) === end) begins.pop();
  return { start: start ?? 0, found: lines === 0 ? end : begins.at(-lines) };
}
