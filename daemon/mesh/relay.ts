import type { EventEmitter } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import type { Duplex } from "node:stream";
import * as grpc from "@grpc/grpc-js";
import { pump } from "../../runtime/streams.ts";
import type { PeerClient } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { RelayBytes, RelayBytes__Output } from "../../proto/gen/gpumesh/v1/RelayBytes.ts";
import { hostAndPort } from "./tls/channels.ts";
import type { Directory } from "./members/directory.ts";

/** One end of a call whose messages carry bytes. */
export interface ByteStream<Message> extends EventEmitter {
  write(message: Message): boolean;
  end(): void;
  pause(): unknown;
  resume(): unknown;
}

const NO_DATA = Buffer.alloc(0);
const relayed = (data: Buffer): RelayBytes => ({ member: "", data });

/** Carries bytes between the caller and the port of the member that the first message names. */
export function serveRelay(
  directory: Directory,
  call: grpc.ServerDuplexStream<RelayBytes__Output, RelayBytes>,
): void {
  call.once("data", ({ member }: RelayBytes__Output) => {
    const address = directory.byName(member)?.address ?? "";
    if (address === "") {
      const details = `the relay node does not know the address of ${JSON.stringify(member)}`;
      call.emit("error", { code: grpc.status.NOT_FOUND, details });
    } else {
      joinStream(connect(hostAndPort(address)), call, relayed);
    }
  });
}

/** A port on this machine's loopback interface. Its connections are forwarded to a member's port. */
export interface Relay {
  readonly address: string;
  close(): void;
}

/**
 * Opens a relay to `member` through another daemon. As on a direct connection, TLS proves the identity of the other
 * end.
 *
 * @param through is asked for each connection: a client may have been closed since, and grpc-js then throws
 *   (`createCall` in its internal-channel.ts).
 */
export function openRelay(through: () => PeerClient | undefined, member: string): Promise<Relay> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    const stream = through()?.relay();
    if (stream === undefined) return void socket.destroy();
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    stream.write({ member, data: NO_DATA });
    joinStream(socket, stream, relayed);
  });
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      const close = (): void => {
        server.close();
        for (const socket of sockets) socket.destroy();
      };
      resolve({ address: `127.0.0.1:${port}`, close });
    });
  });
}

/**
 * Connects a socket, or the input and output of a program, with a stream. Each side waits while the other cannot accept more, and when one ends, the other does
 * too.
 */
export function joinStream<Message>(
  socket: Duplex,
  stream: ByteStream<Message>,
  message: (data: Buffer) => Message,
): void {
  pump(socket, stream, message);
  socket.on("error", () => undefined);
  socket.on("close", () => stream.end());
  stream.on("data", ({ data }: { readonly data?: Buffer }) => {
    if (data === undefined || socket.write(data)) return;
    stream.pause();
    socket.once("drain", () => stream.resume());
  });
  stream.on("end", () => socket.end());
  stream.on("error", () => socket.destroy());
  stream.on("cancelled", () => socket.destroy());
}
