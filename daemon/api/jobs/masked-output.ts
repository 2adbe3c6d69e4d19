import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { HeldLogChunk } from "../../../proto/gen/gpumesh/v1/HeldLogChunk.ts";
import type { ReadHeldLogRequest } from "../../../proto/gen/gpumesh/v1/ReadHeldLogRequest.ts";
import { MaskedPieces, type Mask } from "../../../runtime/mask.ts";

/* Reads that begin some bytes early, because the caller's offset may lie within a value. */

/** A log that may still grow ends before what could be the beginning of a value. */
export async function* readMaskedLog(
  mask: Mask,
  request: ReadHeldLogRequest,
  read: (request: ReadHeldLogRequest) => AsyncIterable<HeldLogChunk, void>,
): AsyncGenerator<HeldLogChunk, void> {
  if (mask.isEmpty) return yield* read(request);
  const start = await findStart(request, read);
  const from = Math.max(0, start - mask.reachBytes);
  let pieces = new MaskedPieces(mask, from, start);
  let time: Pick<HeldLogChunk, "writtenAtMs"> = {};
  for await (const chunk of read({ ...request, offset: from, sinceMs: 0 })) {
    const bytes = toBytes(chunk);
    const { offset } = pieces;
    if (chunk.afterGap) {
      const gapEnd = Number(chunk.offset) + bytes.length;
      pieces = new MaskedPieces(mask, gapEnd, offset);
      if (gapEnd > offset) yield chunk;
      continue;
    }
    const data = chunk.end ? pieces.end() : pieces.take(bytes);
    if (chunk.writtenAtMs !== undefined && bytes.length > 0) time = { writtenAtMs: chunk.writtenAtMs };
    if (data.length > 0) yield { offset, data, ...time };
    // The last chunk has no bytes.
    if (bytes.length === 0) yield { ...chunk, offset: pieces.offset };
  }
}

export async function* readMaskedFile(
  mask: Mask,
  start: number,
  read: (offset: number) => AsyncIterable<FilePiece, void>,
): AsyncGenerator<FilePiece, void> {
  if (mask.isEmpty) return yield* read(start);
  const from = Math.max(0, start - mask.reachBytes);
  const pieces = new MaskedPieces(mask, from, start);
  let origin: FileOrigin = {};
  for await (const piece of read(from)) {
    origin = describeOrigin(piece);
    const data = pieces.take(toBytes(piece));
    if (data.length > 0) yield { ...origin, data };
  }
  const data = pieces.end();
  if (data.length > 0) yield { ...origin, data };
}

/** Gives the file's own bytes, and throws `refusal` before any byte of a value. */
export async function* readUnlessSecret(
  mask: Mask,
  start: number,
  read: (offset: number) => AsyncIterable<FilePiece, void>,
  refusal: Error,
): AsyncGenerator<FilePiece, void> {
  if (mask.isEmpty) return yield* read(start);
  const from = Math.max(0, start - mask.reachBytes);
  let [held, earlyBytes] = [Buffer.alloc(0), start - from];
  let origin: FileOrigin = {};
  for await (const piece of read(from)) {
    origin = describeOrigin(piece);
    const bytes = Buffer.concat([held, toBytes(piece)]);
    if (!mask.bytes(bytes).subarray(earlyBytes).equals(bytes.subarray(earlyBytes))) throw refusal;
    const clearBytes = bytes.length - mask.countBegun(bytes);
    if (clearBytes > earlyBytes) yield { ...origin, data: bytes.subarray(earlyBytes, clearBytes) };
    held = bytes.subarray(clearBytes);
    earlyBytes = Math.max(0, earlyBytes - clearBytes);
  }
  if (held.length > earlyBytes) yield { ...origin, data: held.subarray(earlyBytes) };
}

type FileOrigin = Pick<FilePiece, "size" | "version">;

/** Without the digests, which are those of the unmasked bytes. */
function describeOrigin({ size, version }: FilePiece): FileOrigin {
  return { size: Number(size), ...(version !== undefined && { version }) };
}

/** Only the holder knows the offset of a time, or of a distance from the end. */
async function findStart(
  request: ReadHeldLogRequest,
  read: (request: ReadHeldLogRequest) => AsyncIterable<HeldLogChunk, void>,
): Promise<number> {
  const asked = Number(request.offset ?? 0);
  if (asked >= 0 && Number(request.sinceMs ?? 0) <= 0) return asked;
  for await (const { offset } of read({ ...request, follow: false })) return Number(offset);
  return 0;
}

function toBytes({ data = "" }: FilePiece | HeldLogChunk): Uint8Array {
  return typeof data === "string" ? Buffer.from(data, "base64") : data;
}
