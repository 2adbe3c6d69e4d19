import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { isPooled, takeBuffer } from "./buffers.ts";
import { BLOCK_BYTES } from "./manifest.ts";
import type { Throttles } from "./throttle.ts";

const LENGTHS_BYTES = 8;
const HEAD_BYTES_MAX = 65_536;
/** Node encrypts a whole write before it sends any of it. This much stays in the CPU's cache. */
const WRITE_BYTES = 262_144;
export const NO_DATA: Buffer = Buffer.alloc(0);

/** On the wire: the lengths of head and data with 4 bytes each, the head as JSON, and the data. */
export interface Frame {
  readonly head: unknown;
  /** From `takeBuffer`. */
  readonly data: Buffer;
}

/** Sends and receives frames on a socket. A malformed one destroys the socket. */
export class Frames {
  readonly #socket: Socket;
  readonly #throttles: Throttles | undefined;
  readonly #parser: Generator<Buffer, never>;
  #field: Buffer;
  #filled = 0;
  #pauses = 0;

  constructor(socket: Socket, onFrame: (frame: Frame) => void, throttles?: Throttles) {
    this.#socket = socket;
    this.#throttles = throttles;
    this.#parser = parseFrames(onFrame);
    this.#field = this.#parser.next().value;
  }

  /** Takes the bytes that the socket has read. */
  receive(bytes: Buffer): void {
    if (this.#socket.destroyed) return;
    try {
      for (let at = 0; at < bytes.length;) {
        const copied = bytes.copy(this.#field, this.#filled, at);
        at += copied;
        this.#filled += copied;
        while (this.#filled === this.#field.length) {
          this.#field = this.#parser.next().value;
          this.#filled = 0;
        }
      }
    } catch (error) {
      this.#socket.destroy(error as Error);
    }
    const pauseMs = this.#throttles?.receiving.charge(bytes.length) ?? 0;
    if (pauseMs > 0) this.pauseUntil(sleep(pauseMs));
  }

  /** Reads nothing more until then. */
  pauseUntil(over: Promise<void>): void {
    if (this.#pauses++ === 0) this.#socket.pause();
    void over.then(() => --this.#pauses === 0 && this.#socket.resume());
  }

  /** One call at a time. Resolves once the data may be released, also if the socket has closed. */
  async send({ head, data }: Frame): Promise<void> {
    await this.#write(frameStart({ head, data }));
    for (let at = 0; at < data.length && !this.#socket.destroyed; at += WRITE_BYTES) {
      const piece = data.subarray(at, at + WRITE_BYTES);
      const pauseMs = this.#throttles?.sending.charge(piece.length) ?? 0;
      if (pauseMs > 0) await sleep(pauseMs);
      await this.#write(piece);
    }
  }

  /** Small writes do not wait, so that the socket sends many of them together. */
  #write(bytes: Buffer): Promise<void> {
    return new Promise((resolve) => {
      this.#socket.write(bytes, () => resolve());
      if (!isPooled(bytes) && this.#socket.writableLength < WRITE_BYTES) resolve();
    });
  }
}

/** All of a frame that comes before its data. */
export function frameStart({ head, data }: Frame): Buffer {
  const start = Buffer.from(" ".repeat(LENGTHS_BYTES) + JSON.stringify(head));
  start.writeUInt32BE(start.length - LENGTHS_BYTES, 0);
  start.writeUInt32BE(data.length, 4);
  return start;
}

/** Yields each buffer that has to be filled next. */
function* parseFrames(onFrame: (frame: Frame) => void): Generator<Buffer, never> {
  const lengths = Buffer.alloc(LENGTHS_BYTES);
  for (;;) {
    yield lengths;
    const [headBytes, dataBytes] = [lengths.readUInt32BE(0), lengths.readUInt32BE(4)];
    if (headBytes > HEAD_BYTES_MAX || dataBytes > BLOCK_BYTES)
      throw new Error("received a frame that is too long");
    const [head, data] = [Buffer.allocUnsafe(headBytes), takeBuffer(dataBytes)];
    yield head;
    yield data;
    onFrame({ head: JSON.parse(head.toString()), data });
  }
}
