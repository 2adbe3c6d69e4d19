import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { pageFile, PAGE_HEADERS } from "../../../package/page-files.ts";
import type { Connection } from "../../client/connection.ts";
import { passCall, type Answer } from "./pass-call.ts";

const BODY_BYTES_MAX = 65_536;
const CALLS_PATH = "gpumesh.v1.Api/";

export interface PageServer {
  /** Whoever has this link acts as the user. */
  readonly link: string;
  close(): void;
}

/**
 * Serves the page on this machine's loopback, and passes its calls to the mesh. Every path begins with a secret, because
 * other users and other pages can reach the port too. Rejects if it cannot listen there.
 *
 * @param port 0 for any free one
 */
export async function servePage(connection: Connection, port: number): Promise<PageServer> {
  const root = `/${randomBytes(16).toString("base64url")}/`;
  const server = createServer((question, reply) => {
    respond(connection, root, question, reply).catch(() => reply.destroy());
  });
  server.listen(port, "127.0.0.1");
  await once(server, "listening");
  return {
    link: `http://127.0.0.1:${(server.address() as AddressInfo).port}${root}`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function respond(
  connection: Connection,
  root: string,
  question: IncomingMessage,
  reply: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  reply.on("close", () => gone.abort(new Error("the page was closed")));
  const { status, type, body } = await answerTo(connection, root, question, gone.signal);
  reply.writeHead(status, { ...PAGE_HEADERS, "content-type": type });
  await pipeline(Readable.from(body), reply);
}

async function answerTo(
  connection: Connection,
  root: string,
  question: IncomingMessage,
  signal: AbortSignal,
): Promise<Answer> {
  const { method, url = "", headers } = question;
  // A page of somebody else can give its own name this address, but the browser still sends that name.
  if (!/^(?:localhost|127\.0\.0\.1)(?::\d+)?$/.test(headers.host ?? ""))
    return text(403, "This page is only for localhost.");
  if (!url.startsWith(root))
    return text(404, "This link is not valid any more. Use the link that gpumesh dashboard printed last.");
  const name = url.slice(root.length);
  if (method === "POST" && name.startsWith(CALLS_PATH)) {
    const body = await bodyOf(question);
    if (body === null) return text(413, "This is too long.");
    return passCall(connection, name.slice(CALLS_PATH.length), body, signal);
  }
  const file = method === "GET" ? pageFile(name) : null;
  return file === null
    ? text(404, "There is no such file.")
    : { status: 200, type: file.type, body: [file.content] };
}

async function bodyOf(question: IncomingMessage): Promise<string | null> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of question as AsyncIterable<Buffer>) {
    bytes += piece.length;
    if (bytes > BODY_BYTES_MAX) return null;
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString();
}

function text(status: number, message: string): Answer {
  return { status, type: "text/plain; charset=utf-8", body: [`${message}\n`] };
}
