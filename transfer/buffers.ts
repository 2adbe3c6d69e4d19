import { BLOCK_BYTES } from "./manifest.ts";

const POOLED_BYTES_MIN = 512 * 1024;
const FREE_BUFFERS_MAX = 32;
const free: ArrayBuffer[] = [];

/**
 * Uninitialised memory for up to one block. A large buffer is reused, and begins at a page, as O_DIRECT requires: V8 maps
 * whole pages for a resizable ArrayBuffer.
 */
export function takeBuffer(bytes = BLOCK_BYTES): Buffer {
  if (bytes < POOLED_BYTES_MIN) return Buffer.allocUnsafe(bytes);
  return Buffer.from(free.pop() ?? new ArrayBuffer(BLOCK_BYTES, { maxByteLength: BLOCK_BYTES }), 0, bytes);
}

/** Nothing may use the buffer afterwards. One that is never released is collected as garbage. */
export function releaseBuffer(data: Buffer): void {
  if (isPooled(data) && free.length < FREE_BUFFERS_MAX) free.push(data.buffer as ArrayBuffer);
}

export function isPooled({ buffer }: Uint8Array): boolean {
  return (buffer as ArrayBuffer).resizable;
}
