import type { LogChunk__Output as LogChunk } from "../../proto/gen/gpumesh/v1/LogChunk.ts";

const FIRST_LOOK_BYTES = 65_536;
/** Lines that are longer together are cut at the front. */
const LOOK_BYTES_MAX = 64 * 1_048_576;
const LINE_FEED = 10;

/**
 * Where the last lines of a log begin. Looks at its end, and further back only if the lines are long.
 *
 * @param open gives the log from an offset on, which counts from the end if it is negative
 */
export async function tailStart(
  open: (offset: number) => AsyncIterable<LogChunk>,
  lines: number,
): Promise<number> {
  for (let look = FIRST_LOOK_BYTES; ; look *= 8) {
    let start = 0;
    const pieces: Uint8Array[] = [];
    for await (const { offset, data } of open(-look)) {
      // For an empty log, a node repeats the negative offset.
      if (pieces.length === 0) start = Math.max(0, offset);
      pieces.push(data);
    }
    const text = Buffer.concat(pieces);
    // A line feed at the very end begins no line.
    let at = text.length - 1;
    let found = 0;
    for (; found < lines && at > 0; found++) {
      at = text.lastIndexOf(LINE_FEED, at - 1);
      if (at === -1) break;
    }
    if (found === lines) return start + at + 1;
    if (start === 0 || look >= LOOK_BYTES_MAX) return start;
  }
}
