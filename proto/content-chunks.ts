import { createHash } from "node:crypto";

/** Daemons take no larger ones. */
const BYTES_MAX = 1_048_576;
const BYTES_MIN = 131_072;
/** A chunk ends where this many bits of the rolling hash are zero: after 512 KiB on average. */
const ZERO_BITS = 19;

/** A random number for each byte, the same on all machines. */
const GEAR = Int32Array.from({ length: 256 }, (_, byte) =>
  createHash("sha256").update(Uint8Array.of(byte)).digest().readInt32LE(),
);

class RollingHash {
  hash = 0;
  /** Behind the last byte that was seen. */
  at = 0;

  /**
   * Goes on until a chunk ends, or else to `end`. Returns whether one ends. V8 makes this plain loop twice as fast as
   * the same one in a generator.
   */
  scan(piece: Uint8Array, from: number, end: number): boolean {
    let { hash } = this;
    let at = from;
    let isCut = false;
    while (at < end && !isCut) {
      hash = ((hash << 1) + (GEAR[piece[at] ?? 0] ?? 0)) | 0;
      isCut = hash >>> (32 - ZERO_BITS) === 0;
      at++;
    }
    this.hash = hash;
    this.at = at;
    return isCut;
  }
}

/**
 * Cuts a stream into chunks at places that depend only on the bytes just before them. So a change of some bytes changes
 * only the chunks around them, and the others need not be sent again. This is the gear hash of FastCDC (Xia and others,
 * USENIX ATC 2016).
 */
export async function* chunksOf(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  const held = Buffer.allocUnsafe(BYTES_MAX);
  let length = 0;
  const rolling = new RollingHash();
  for await (const piece of stream) {
    let start = 0;
    while (start < piece.length) {
      const end = Math.min(piece.length, start + BYTES_MAX - length);
      // The first bytes of a chunk cannot end it, so they need no hash.
      const from = Math.min(end, start + Math.max(0, BYTES_MIN - length));
      const isCut = rolling.scan(piece, from, end);
      const { at } = rolling;
      held.set(piece.subarray(start, at), length);
      length += at - start;
      start = at;
      if (!isCut && length < BYTES_MAX) continue;
      yield Buffer.from(held.subarray(0, length));
      length = 0;
      rolling.hash = 0;
    }
  }
  if (length > 0) yield Buffer.from(held.subarray(0, length));
}
