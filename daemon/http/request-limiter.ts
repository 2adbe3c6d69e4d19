import type { IncomingMessage, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { HEADERS_PASSED, textResponse, type PortResponse, type PortRequest } from "./port-request.ts";
import { RequestRate } from "./request-rate.ts";

/** Asks the leader, wherever it is. */
export type AskLeader = (question: PortRequest, signal: AbortSignal) => Promise<PortResponse>;

const BODY_BYTES_MAX = 1024 * 1024;
/** Of all requests that are being read or answered. */
const ALL_BYTES_MAX = 64 * 1024 * 1024;
/** Until an answer begins. How long it then takes is up to its reader. */
const ANSWER_MS_MAX = 60_000;

/** Takes users' requests, each within its limits, and hands the answers out at the pace of their readers. */
export class RequestLimiter {
  readonly #ask: AskLeader;
  readonly #log: Logger;
  readonly #rate = new RequestRate(() => performance.now());
  #bytes = 0;

  constructor(ask: AskLeader, log: Logger) {
    this.#ask = ask;
    this.#log = log;
  }

  async serve(request: IncomingMessage, response: ServerResponse, origin: string): Promise<void> {
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    const held = { bytes: 0 };
    try {
      const answer = await this.#answer(request, origin, gone.signal, held);
      await hand(answer, response);
    } catch (error) {
      if (gone.signal.aborted) return;
      const why = errorMessage(error);
      this.#log(
        `${request.method} ${(request.url ?? "").split("?")[0]?.slice(0, 200)} failed: ${why}`,
        "error",
      );
      if (response.headersSent) response.destroy();
      else await hand(textResponse(500, "this daemon cannot answer; its log says why"), response);
    } finally {
      this.#bytes -= held.bytes;
      // A caller who still sends sees the answer only when the rest of the body is taken, too.
      request.resume();
    }
  }

  async #answer(
    request: IncomingMessage,
    origin: string,
    gone: AbortSignal,
    held: { bytes: number },
  ): Promise<PortResponse> {
    if (!this.#rate.permits(request.socket.remoteAddress ?? ""))
      return textResponse(429, "too many requests; wait a few seconds");
    const parts: Buffer[] = [];
    const tooLong = textResponse(413, `a body may have at most ${BODY_BYTES_MAX} bytes`);
    if (Number(request.headers["content-length"] ?? 0) > BODY_BYTES_MAX) return tooLong;
    for await (const part of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      held.bytes += part.length;
      this.#bytes += part.length;
      if (held.bytes > BODY_BYTES_MAX) return tooLong;
      if (this.#bytes > ALL_BYTES_MAX)
        return textResponse(429, "this daemon has too many concurrent requests; try again");
      parts.push(part);
    }
    const { method = "GET", url: path = "/", headers } = request;
    const passed = HEADERS_PASSED.flatMap((name) => {
      const value = headers[name];
      return typeof value === "string" ? [[name, value] as const] : [];
    });
    const question = {
      method,
      path,
      origin,
      headers: Object.fromEntries(passed),
      body: Buffer.concat(parts),
      from: request.socket.remoteAddress ?? "",
    };
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error("the leader does not answer")), ANSWER_MS_MAX);
    return this.#ask(question, AbortSignal.any([gone, late.signal])).finally(() => clearTimeout(timer));
  }
}

async function hand({ status, headers, body }: PortResponse, response: ServerResponse): Promise<void> {
  if (!(body instanceof Uint8Array)) {
    response.writeHead(status, headers);
    return pipeline(Readable.from(body, { objectMode: false }), response);
  }
  const hasBody = status !== 204 && status !== 304;
  response.writeHead(status, hasBody ? { ...headers, "content-length": body.length } : headers);
  response.end(hasBody ? body : undefined);
}
