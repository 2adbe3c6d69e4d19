import { EventEmitter } from "node:events";
import { connect, constants, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import type { SecureContext } from "node:tls";
import type { PeerLine, Peers } from "../../../daemon/mesh/peers.ts";
import type { FromLeader__Output } from "../../../proto/gen/gpumesh/v1/FromLeader.ts";
import { loadMesh } from "../../../proto/load.ts";
import type { Dialer } from "./dialer.ts";

/** A byte for compression and four for the length (grpc/doc/PROTOCOL-HTTP2.md). */
const prefixBytes = 5;
const { Session, Hold } = loadMesh().Peer.service;
/** The same directory comes to all nodes, and is decoded once. */
let lastDirectory: { readonly bytes: Buffer; readonly message: FromLeader__Output } | null = null;

interface Method<Request, Reply> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Reply;
}

/**
 * One node's connections to the real daemons, for sessions and pings. It speaks gRPC over HTTP/2 itself, because
 * thousands of clients of grpc-js would cost more than the leader that is measured.
 */
export class LightPeers implements Pick<Peers, "line" | "lineThrough" | "drop"> {
  readonly #dialer: Dialer;
  readonly #secureContext: SecureContext;
  readonly #connections = new Map<string, ClientHttp2Session>();

  constructor(dialer: Dialer, secureContext: SecureContext) {
    this.#dialer = dialer;
    this.#secureContext = secureContext;
  }

  line(name: string): PeerLine | null {
    const connection = this.#connect(name);
    if (connection === null) return null;
    const responseDeserialize = (bytes: Buffer): FromLeader__Output => this.#withoutPlayed(bytes);
    const peer = {
      session: () => new Call(connection, { ...Session, responseDeserialize }),
      hold: () => new Call(connection, Hold),
    };
    // Links and holds use nothing else.
    return { peer } as unknown as PeerLine;
  }

  lineThrough(): Promise<null> {
    return Promise.resolve(null);
  }

  /**
   * Keeps the connection. It seems silent when this process is late, and thousands of new handshakes in one thread would
   * make it later for ever. The connections of a killed daemon end by themselves.
   */
  drop(): void {}

  close(): void {
    for (const connection of this.#connections.values()) connection.destroy();
  }

  /** Each played node would otherwise keep all others, in this one process. */
  #withoutPlayed(bytes: Buffer): FromLeader__Output {
    if (lastDirectory?.bytes.equals(bytes) === true) return lastDirectory.message;
    const message = Session.responseDeserialize(bytes);
    if (!message.directory) return message;
    const { addresses } = this.#dialer;
    message.directory.nodes = message.directory.nodes.filter(({ name }) => addresses.has(name));
    lastDirectory = { bytes: Buffer.from(bytes), message };
    return message;
  }

  #connect(name: string): ClientHttp2Session | null {
    const open = this.#connections.get(name);
    if (open !== undefined && !open.closed && !open.destroyed) return open;
    const socket = this.#dialer.dial(name, this.#secureContext);
    if (socket === null) return null;
    const connection = connect(`http://${name}`, { createConnection: () => socket });
    // Its calls end, and so report it.
    for (const part of [socket, connection] as EventEmitter[]) part.on("error", () => connection.destroy());
    this.#connections.set(name, connection);
    return connection;
  }
}

/** A stream in both directions, with the events `data` and `end`. */
class Call<Request, Reply> extends EventEmitter {
  readonly #stream: ClientHttp2Stream;
  readonly #method: Method<Request, Reply>;
  #unread: Buffer = Buffer.alloc(0);

  constructor(connection: ClientHttp2Session, method: Method<Request, Reply>) {
    super();
    this.#method = method;
    const headers = { ":method": "POST", ":path": method.path, "content-type": "application/grpc" };
    this.#stream = connection.request({ ...headers, te: "trailers" });
    this.#stream.on("data", (bytes: Buffer) => this.#read(bytes));
    this.#stream.on("error", () => undefined);
    this.#stream.on("end", () => this.cancel());
    this.#stream.on("close", () => this.emit("end"));
  }

  write(request: Request): void {
    if (!this.#stream.writable) return;
    const message = this.#method.requestSerialize(request);
    const prefix = Buffer.alloc(prefixBytes);
    prefix.writeUInt32BE(message.length, 1);
    this.#stream.write(Buffer.concat([prefix, message]));
  }

  cancel(): void {
    this.#stream.close(constants.NGHTTP2_CANCEL);
  }

  #read(bytes: Buffer): void {
    let rest = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes]);
    while (rest.length >= prefixBytes && rest.length >= prefixBytes + rest.readUInt32BE(1)) {
      const end = prefixBytes + rest.readUInt32BE(1);
      this.emit("data", this.#method.responseDeserialize(rest.subarray(prefixBytes, end)));
      rest = rest.subarray(end);
    }
    this.#unread = rest;
  }
}
