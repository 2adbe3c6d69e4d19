import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { createServer, type SecureContextOptions, type TLSSocket } from "node:tls";
import { STALL_MS_MAX } from "../../transfer/stream.ts";
import type { CallContext } from "./worker-calls.ts";

/** A connection that the daemon has passed to a worker before its handshake. */
export interface HandedSocket {
  readonly connection: string;
  /** The bytes that the daemon has read. */
  readonly hello: Buffer;
}

const accepted = new Map<string, Socket>();

/** In the daemon. The worker must not read before the daemon has closed its duplicate, which would take bytes away. */
export async function handOver(
  socket: Socket,
  worker: { call(method: "accept", input: null, context: Partial<CallContext>): Promise<string> },
): Promise<HandedSocket> {
  const hello = socket.read() as Buffer;
  return { hello, connection: await worker.call("accept", null, { socket }).finally(() => socket.destroy()) };
}

/** The worker's call for `handOver`. */
export function accept(_: null, { socket }: CallContext): string {
  const connection = randomBytes(16).toString("hex");
  socket?.on("error", () => undefined);
  if (socket !== undefined) accepted.set(connection, socket);
  return connection;
}

/** In the worker. Null if the caller has gone, or has no certificate of this mesh. */
export function shakeHands(
  { connection, hello }: HandedSocket,
  credentials: SecureContextOptions,
): Promise<TLSSocket | null> {
  const raw = accepted.get(connection);
  accepted.delete(connection);
  return new Promise((resolve) => {
    if (raw === undefined || raw.destroyed) return resolve(null);
    const server = createServer({ ...credentials, requestCert: true, handshakeTimeout: STALL_MS_MAX });
    server.on("tlsClientError", (_, socket) => socket.destroy()).on("secureConnection", resolve);
    raw.on("close", () => resolve(null));
    raw.pause().unshift(hello);
    server.emit("connection", raw);
  });
}
