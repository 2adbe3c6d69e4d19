import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/** The content of an object on its way to a bucket. */
export interface Content {
  readonly size: number;
  readonly mtimeMs: number;
  /** The bytes from this position on. Each piece is valid until the next is asked for. */
  read(start: number): AsyncIterable<Buffer> | Iterable<Buffer>;
}

export function toContent(bytes: Buffer, mtimeMs = Date.now()): Content {
  return { size: bytes.length, mtimeMs, read: (start) => [bytes.subarray(start)] };
}

export type ObjectServer = Awaited<ReturnType<typeof serveObjects>>;

/**
 * Serves objects on loopback for rclone's backend `http`, so that an upload needs no disk. Unlike a pipe, this tells rclone
 * each size, lets it read again after a failure, and makes no object of a file that breaks off.
 */
export async function serveObjects(objects: ReadonlyMap<string, Content>) {
  // The node's other users can reach the port.
  const secret = `/${randomBytes(16).toString("hex")}/`;
  const unreadable = new Map<string, unknown>();
  const answer = async ({ url = "", method, headers }: IncomingMessage, response: ServerResponse) => {
    // Go puts `./` before a name with a colon.
    const name = decodeURIComponent(url.slice(secret.length)).replace(/^\.\//, "");
    const content = url.startsWith(secret) && !unreadable.has(name) ? objects.get(name) : undefined;
    if (content === undefined) return void response.writeHead(404).end();
    const { size, mtimeMs } = content;
    const start = Number(/^bytes=(\d+)-/.exec(headers.range ?? "")?.[1] ?? 0);
    response.writeHead(start === 0 ? 200 : 206, {
      "content-length": size - start,
      "last-modified": new Date(mtimeMs).toUTCString(),
      ...(start > 0 && { "content-range": `bytes ${start}-${size - 1}/${size}` }),
    });
    try {
      for await (const piece of method === "GET" ? content.read(start) : [])
        if (await new Promise((failed) => response.write(piece, failed))) return;
      response.end();
    } catch (error) {
      unreadable.set(name, error);
      throw error;
    }
  };
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    // For Azure, rclone 1.60 takes a connection that is merely closed for the end of the file.
    answer(request, response).catch(() => request.socket.destroyed || request.socket.resetAndDestroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${secret}`,
    /** Each with its error. */
    unreadable,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
