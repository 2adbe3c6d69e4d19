import { readFileSync } from "node:fs";
import { connect as connectHttp2, constants } from "node:http2";
import { join } from "node:path";
import { connect as connectTls, type TLSSocket } from "node:tls";

/** The result of a call: a gRPC status, or the end of the stream or connection without an answer. */
export type Answer = { readonly kind: "status"; readonly code: number } | { readonly kind: "closed" };

const ANSWER_MS_MAX = 15_000;

/** Calls a daemon's port below the level of gRPC, with the client's certificate. */
export class RawCaller {
  readonly #host: string;
  readonly #port: number;
  readonly #contextDir: string;

  constructor(address: string, contextDir: string) {
    const [host = "", port = ""] = address.split(":");
    this.#host = host;
    this.#port = Number(port);
    this.#contextDir = contextDir;
  }

  /** Sends `bytes` instead of HTTP/2. Resolves when the daemon has closed the connection. */
  async sendGarbage(bytes: Buffer): Promise<void> {
    const socket = this.#connect();
    try {
      await new Promise<void>((done, fail) => {
        const timer = setTimeout(() => fail(new Error("the connection stays open")), ANSWER_MS_MAX);
        socket.once("secureConnect", () => socket.write(bytes)).on("error", () => undefined);
        socket.resume().once("close", () => {
          clearTimeout(timer);
          done();
        });
      });
    } finally {
      socket.destroy();
    }
  }

  /** Calls `/gpumesh.v1.SERVICE/METHOD` with any bytes as the body. */
  async call(method: string, body: Buffer): Promise<Answer> {
    const session = connectHttp2(`https://${this.#host}:${this.#port}`, {
      createConnection: () => this.#connect(),
    });
    session.on("error", () => undefined);
    try {
      return await new Promise<Answer>((done, fail) => {
        const timer = setTimeout(() => fail(new Error(`no answer to ${method}`)), ANSWER_MS_MAX);
        const answer = (given: Answer): void => {
          clearTimeout(timer);
          done(given);
        };
        const request = session.request({
          [constants.HTTP2_HEADER_METHOD]: "POST",
          [constants.HTTP2_HEADER_PATH]: `/gpumesh.v1.${method}`,
          [constants.HTTP2_HEADER_CONTENT_TYPE]: "application/grpc",
          te: "trailers",
        });
        const look = (headers: Readonly<Record<string, unknown>>): void => {
          if (headers["grpc-status"] !== undefined)
            answer({ kind: "status", code: Number(headers["grpc-status"]) });
        };
        request.on("response", look).on("trailers", look);
        request.on("error", () => undefined).on("close", () => answer({ kind: "closed" }));
        request.resume().end(body);
      });
    } finally {
      session.destroy();
    }
  }

  #connect(): TLSSocket {
    const read = (name: string): string => readFileSync(join(this.#contextDir, name), "utf8");
    return connectTls({
      host: this.#host,
      port: this.#port,
      servername: "daemon.gpumesh",
      ALPNProtocols: ["h2"],
      ca: read("ca.pem"),
      cert: read("client.pem"),
      key: read("client.key"),
    });
  }
}

/** A gRPC message as it is sent: a flag, the length and the bytes. */
export function framed(message: Buffer, length = message.length): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(length, 1);
  return Buffer.concat([head, message]);
}
