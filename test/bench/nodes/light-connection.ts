import { EventEmitter } from "node:events";
import type { Duplex } from "node:stream";

/* Frames, flags and sizes are those of RFC 9113, sections 3.4, 4.1 and 6. */
const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const TYPES = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
const FLAGS = { none: 0, ack: 1, endStream: 1, endHeaders: 4 } as const;
const HEAD_BYTES = 9;
const initialWindowSetting = Buffer.from([0, 4]);
const CANCEL_CODE = 8;
/** Far more than a simulated node receives, so that no window needs an update. */
const WINDOW_BYTES = 2 ** 30;
/** Before each message: a byte for compression and four for the length (grpc/doc/PROTOCOL-HTTP2.md). */
const PREFIX_BYTES = 5;
const nothing: Buffer = Buffer.alloc(0);

export interface Method<Request, Reply> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Reply;
}

/** A stream in both directions, with the events `data` and `end`. */
export interface Call<Request> extends EventEmitter {
  write(request: Request): void;
  cancel(): void;
}

interface Stream {
  unread: Buffer;
  readonly onMessage: (bytes: Buffer) => void;
  readonly onEnd: () => void;
}

/**
 * As much of gRPC and HTTP/2 as a simulated node needs: with grpc-js or `node:http2`, thousands of nodes cost more than the
 * leader that is measured. It reads no headers, so a call ends without a status. It sends without regard to windows, so a
 * message must fit into one frame of 16 KiB.
 */
export class LightConnection {
  readonly #socket: Duplex;
  readonly #streams = new Map<number, Stream>();
  #nextId = 1;
  #unread = nothing;

  constructor(socket: Duplex) {
    this.#socket = socket;
    socket.on("data", (bytes: Buffer) => this.#read(bytes));
    socket.on("error", () => this.close());
    socket.on("close", () => {
      for (const id of this.#streams.keys()) this.#end(id);
    });
    const settings = Buffer.concat([initialWindowSetting, word(WINDOW_BYTES)]);
    socket.write(
      Buffer.concat([
        preface,
        frame(TYPES.settings, FLAGS.none, 0, settings),
        frame(TYPES.windowUpdate, FLAGS.none, 0, word(WINDOW_BYTES)),
      ]),
    );
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  call<Request, Reply>(method: Method<Request, Reply>): Call<Request> {
    const id = this.#nextId;
    this.#nextId += 2;
    const call = Object.assign(new EventEmitter(), {
      write: (request: Request): void => {
        if (this.#streams.has(id))
          this.#send(TYPES.data, FLAGS.none, id, prefixed(method.requestSerialize(request)));
      },
      cancel: (): void => this.#end(id),
    });
    this.#streams.set(id, {
      unread: nothing,
      onMessage: (bytes) => call.emit("data", method.responseDeserialize(bytes)),
      onEnd: () => call.emit("end"),
    });
    this.#send(TYPES.headers, FLAGS.endHeaders, id, headersOf(method.path));
    return call;
  }

  close(): void {
    this.#socket.destroy();
  }

  #read(bytes: Buffer): void {
    let rest = joined(this.#unread, bytes);
    while (rest.length >= HEAD_BYTES && rest.length >= HEAD_BYTES + rest.readUIntBE(0, 3)) {
      const end = HEAD_BYTES + rest.readUIntBE(0, 3);
      this.#take(rest.readUInt8(3), rest.readUInt8(4), rest.readUInt32BE(5), rest.subarray(HEAD_BYTES, end));
      rest = rest.subarray(end);
    }
    this.#unread = rest.length === 0 ? nothing : rest;
  }

  #take(type: number, set: number, id: number, payload: Buffer): void {
    if (type === TYPES.data) this.#takeData(id, payload);
    else if (type === TYPES.reset || (type === TYPES.headers && (set & FLAGS.endStream) !== 0)) this.#end(id);
    else if (type === TYPES.settings && set !== FLAGS.ack) this.#send(type, FLAGS.ack, 0, nothing);
    else if (type === TYPES.ping && set !== FLAGS.ack) this.#send(type, FLAGS.ack, 0, payload);
    else if (type === TYPES.goAway) this.close();
  }

  #takeData(id: number, payload: Buffer): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    let rest = joined(stream.unread, payload);
    while (rest.length >= PREFIX_BYTES && rest.length >= PREFIX_BYTES + rest.readUInt32BE(1)) {
      const end = PREFIX_BYTES + rest.readUInt32BE(1);
      stream.onMessage(rest.subarray(PREFIX_BYTES, end));
      rest = rest.subarray(end);
    }
    stream.unread = rest.length === 0 ? nothing : rest;
  }

  #end(id: number): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#streams.delete(id);
    this.#send(TYPES.reset, FLAGS.none, id, word(CANCEL_CODE));
    process.nextTick(stream.onEnd);
  }

  /** What is sent in one turn goes out in one write, as with grpc-js. */
  #send(type: number, set: number, id: number, payload: Buffer): void {
    const socket = this.#socket;
    if (!socket.writable) return;
    socket.cork();
    socket.write(frame(type, set, id, payload));
    process.nextTick(() => socket.uncork());
  }
}

function frame(type: number, set: number, id: number, payload: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + payload.length);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes.writeUInt8(type, 3);
  bytes.writeUInt8(set, 4);
  bytes.writeUInt32BE(id, 5);
  payload.copy(bytes, HEAD_BYTES);
  return bytes;
}

/** Each field is a literal without indexing (RFC 7541, 6.2.2), and shorter than 127 bytes. */
function headersOf(path: string): Buffer {
  const fields = {
    ":method": "POST",
    ":scheme": "https",
    ":authority": "gpumesh",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
  };
  const counted = (text: string): string => String.fromCodePoint(text.length) + text;
  const literals = Object.entries(fields).map(([name, value]) => `\0${counted(name)}${counted(value)}`);
  return Buffer.from(literals.join(""));
}

function prefixed(message: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
  bytes.writeUInt8(0, 0);
  bytes.writeUInt32BE(message.length, 1);
  message.copy(bytes, PREFIX_BYTES);
  return bytes;
}

function word(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function joined(unread: Buffer, more: Buffer): Buffer {
  return unread.length === 0 ? more : Buffer.concat([unread, more]);
}
