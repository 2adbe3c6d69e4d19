/**
 * The TLS server name (SNI) that a client asks for, as far as the first bytes of its connection show it. `need-more`:
 * the bytes are the beginning of a ClientHello. `not-tls`: whatever follows, they cannot become one.
 */
export type ServerNameResult =
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "none" }
  | { readonly kind: "need-more" }
  | { readonly kind: "not-tls" };

/**
 * The longest ClientHello that is read, including record headers. Those with post-quantum key shares take about 2 KiB.
 */
export const CLIENT_HELLO_BYTES_MAX = 16 * 1024;

const RECORD_HEADER_BYTES = 5;
const RECORD_PAYLOAD_BYTES_MAX = 16 * 1024;
const HANDSHAKE_HEADER_BYTES = 4;
const HANDSHAKE_RECORD = 22;
const TLS_MAJOR_VERSION = 3;
const CLIENT_HELLO_MESSAGE = 1;
const RANDOM_BYTES_LENGTH = 32;
const SERVER_NAME_EXTENSION = 0;
const HOST_NAME_TYPE = 0;
/** One more than a DNS name may have, so that a longer name fails the pattern and is not cut to fit. */
const HOST_NAME_BYTES_MAX = 256;
const HOST_NAME_PATTERN = /^[A-Za-z0-9_](?:[A-Za-z0-9_.-]{0,253}[A-Za-z0-9_])?$/;

const NEED_MORE: ServerNameResult = { kind: "need-more" };
const NOT_TLS: ServerNameResult = { kind: "not-tls" };

/**
 * Reads the server name of a ClientHello (RFC 8446, 4.1.2 and 5.1; RFC 6066, 3) from the first bytes of a connection.
 * It never throws, never looks past the ClientHello, and copies only a message that is split over several records.
 */
export function readServerName(bytes: Uint8Array): ServerNameResult {
  const message = handshakeBytes(bytes);
  if (message === null) return NOT_TLS;
  if (message.length > 0 && message[0] !== CLIENT_HELLO_MESSAGE) return NOT_TLS;
  if (message.length < HANDSHAKE_HEADER_BYTES) return moreOrNot(bytes);
  const length = messageLength(message);
  if (length > CLIENT_HELLO_BYTES_MAX) return NOT_TLS;
  return message.length < length
    ? moreOrNot(bytes)
    : serverNameOf(message.subarray(HANDSHAKE_HEADER_BYTES, length));
}

function moreOrNot(bytes: Uint8Array): ServerNameResult {
  return bytes.length < CLIENT_HELLO_BYTES_MAX ? NEED_MORE : NOT_TLS;
}

/**
 * The handshake bytes in the records so far, up to the end of the record that completes the first message. Null if a
 * record cannot be part of a ClientHello.
 */
function handshakeBytes(bytes: Uint8Array): Uint8Array | null {
  let joined: Uint8Array | null = null;
  let message: Uint8Array = bytes.subarray(0, 0);
  let at = 0;
  while (at < bytes.length && message.length < messageLength(message)) {
    if (bytes[at] !== HANDSHAKE_RECORD) return null;
    if (at + 1 < bytes.length && bytes[at + 1] !== TLS_MAJOR_VERSION) return null;
    if (at + RECORD_HEADER_BYTES > bytes.length) break;
    const length = bigEndian(bytes.subarray(at + 3, at + 5));
    if (length === 0 || length > RECORD_PAYLOAD_BYTES_MAX) return null;
    const payload = bytes.subarray(at + RECORD_HEADER_BYTES, at + RECORD_HEADER_BYTES + length);
    at += RECORD_HEADER_BYTES + length;
    if (message.length === 0) {
      message = payload;
      continue;
    }
    if (joined === null) {
      joined = new Uint8Array(bytes.length);
      joined.set(message);
    }
    joined.set(payload, message.length);
    message = joined.subarray(0, message.length + payload.length);
  }
  return message;
}

/**
 * The length of the handshake message that starts here, including its header. Infinity while the header is incomplete.
 */
function messageLength(message: Uint8Array): number {
  if (message.length < HANDSHAKE_HEADER_BYTES) return Infinity;
  return HANDSHAKE_HEADER_BYTES + bigEndian(message.subarray(1, 4));
}

/**
 * Reads the extensions of a complete ClientHello. If a field is longer than the bytes around it, the message is no
 * ClientHello.
 */
function serverNameOf(body: Uint8Array): ServerNameResult {
  const hello = new Fields(body);
  hello.skip(2 + RANDOM_BYTES_LENGTH);
  hello.vector(1);
  hello.vector(2);
  hello.vector(1);
  if (hello.failed) return NOT_TLS;
  if (hello.done) return { kind: "none" };
  const extensions = hello.vector(2);
  if (hello.failed || !hello.done) return NOT_TLS;
  while (!extensions.done) {
    const type = extensions.number(2);
    const data = extensions.vector(2);
    if (extensions.failed) return NOT_TLS;
    if (type === SERVER_NAME_EXTENSION) return hostNameOf(data);
  }
  return { kind: "none" };
}

function hostNameOf(extension: Fields): ServerNameResult {
  const list = extension.vector(2);
  const type = list.number(1);
  const name = list.vector(2).text();
  const wellFormed = !extension.failed && extension.done && !list.failed && type === HOST_NAME_TYPE;
  return wellFormed && HOST_NAME_PATTERN.test(name) ? { kind: "name", name: name.toLowerCase() } : NOT_TLS;
}

/**
 * Reads big-endian fields one after another. After the end it only sets `failed` and returns zeros and empty vectors.
 */
class Fields {
  readonly #bytes: Uint8Array;
  #at = 0;
  #failed = false;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get failed(): boolean {
    return this.#failed;
  }

  get done(): boolean {
    return this.#at >= this.#bytes.length;
  }

  skip(length: number): Uint8Array {
    const end = this.#at + length;
    if (end > this.#bytes.length) {
      this.#failed = true;
      this.#at = this.#bytes.length;
      return new Uint8Array(0);
    }
    const field = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return field;
  }

  number(length: 1 | 2): number {
    return bigEndian(this.skip(length));
  }

  /** A field that starts with its own length, which takes `lengthBytes` bytes. */
  vector(lengthBytes: 1 | 2): Fields {
    return new Fields(this.skip(this.number(lengthBytes)));
  }

  text(): string {
    return String.fromCharCode(...this.#bytes.subarray(0, HOST_NAME_BYTES_MAX));
  }
}

/** The unsigned big-endian number in these bytes; 0 for no bytes. */
function bigEndian(bytes: Uint8Array): number {
  return bytes.reduce((value, byte) => value * 256 + byte, 0);
}
