import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import {
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type Server,
  type ServerResponse,
} from "node:http";
import type { AddressInfo } from "node:net";
import { dirname } from "node:path/posix";
import { pipeline } from "node:stream/promises";
import { setTimeout } from "node:timers/promises";
import { type HubAccess, type HubFile, HubRepository } from "./hub-repository.ts";

/** A fault strikes the first request that it fits, and is then used up. `file` is a path in a repository; without it, any file fits. */
export type HubFault =
  /** The response that reaches byte `at` of the file ends before it: the connection is cut, or falls silent. */
  | { readonly kind: "cut" | "stall"; readonly file?: string; readonly at: number }
  | { readonly kind: "wrong byte"; readonly file?: string; readonly at: number }
  /** The CDN refuses a link, now and from then on. The hub hands out a new one. */
  | { readonly kind: "expired link"; readonly file?: string }
  /** From a request whose URL contains `url` on, the hub answers all with 429 for so long. The CDN has no limit. */
  | { readonly kind: "rate limit"; readonly seconds: number; readonly url?: string }
  /** The hub or the CDN answers one request whose URL contains `url` with this status. */
  | { readonly kind: "status"; readonly status: number; readonly url?: string };

export interface HubRequest {
  readonly server: "hub" | "cdn";
  readonly method: string;
  readonly url: string;
  readonly token: string | undefined;
  readonly range: string | undefined;
}

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly url: URL;
  readonly token: string | undefined;
}

interface StoredFile {
  readonly repository: string;
  readonly path: string;
  readonly file: HubFile;
}

const API =
  /^\/api\/(?<kind>models|datasets)\/(?<id>[^/]+(?:\/[^/]+)??)(?:\/(?<call>auth-check|revision|tree)(?:\/(?<revision>[^/]+)(?:\/(?<path>.+))?)?)?$/;
const RESOLVE =
  /^\/(?:(?<kind>datasets)\/)?(?<id>[^/]+(?:\/[^/]+)?)\/(?<call>resolve)\/(?<revision>[^/]+)\/(?<path>.+)$/;
/** The hub redirects a small file to this path of its own. */
const RESOLVE_CACHE =
  /^\/api\/(?<call>resolve-cache)\/(?<kind>models|datasets)\/(?<id>[^/]+(?:\/[^/]+)??)\/(?<revision>[0-9a-f]{40})\/(?<path>.+)$/;
const PIECE_BYTES = 256 * 1024;

/** A stand-in for the Hugging Face hub and its CDN, on two addresses. hub-service.long.test.ts shows that `huggingface_hub` accepts it. */
export class HubService implements AsyncDisposable {
  readonly #hub = this.#serve("hub", (exchange) => this.#answerAsHub(exchange));
  readonly #cdn = this.#serve("cdn", (exchange) => this.#answerAsCdn(exchange));
  readonly #repositories = new Map<string, HubRepository>();
  readonly #links = new Map<string, StoredFile>();
  #limitedUntilMs = 0;
  /** Every request so far, to either server. */
  readonly requests: HubRequest[] = [];
  /** The bytes of content sent so far, by `REPOSITORY/PATH`. */
  readonly served = new Map<string, number>();
  /** The faults that have not struck yet. Push to it. */
  readonly faults: HubFault[] = [];
  /** The limit of each connection. */
  bytesPerSecond = Infinity;
  /** The entries in one page of a listing. */
  pageSize = 1000;

  /** Both are addresses of this machine. They differ, because `huggingface_hub` takes another port of one host for the hub itself. */
  static async start(host = "127.0.0.1", cdnHost = "127.0.0.2"): Promise<HubService> {
    const service = new HubService();
    await Promise.all([
      once(service.#hub.listen(0, host), "listening"),
      once(service.#cdn.listen(0, cdnHost), "listening"),
    ]);
    return service;
  }

  /** The value for `HF_ENDPOINT`. */
  get url(): string {
    return origin(this.#hub);
  }

  get bytesServed(): number {
    return this.served.values().reduce((sum, bytes) => sum + bytes, 0);
  }

  /** A correct client leaves this empty. */
  get tokensAtCdn(): string[] {
    return this.requests.flatMap(({ server, token }) =>
      server === "cdn" && token !== undefined ? [token] : [],
    );
  }

  /** Adds `org/model` or `datasets/org/name`, as yet without a commit. */
  add(
    name: string,
    { access = "public", readers = [] }: { access?: HubAccess; readers?: readonly string[] } = {},
  ): HubRepository {
    const repository = new HubRepository(name, access, readers);
    this.#repositories.set(name, repository);
    return repository;
  }

  /** From then on, connections are refused. It may be called twice. */
  async close(): Promise<void> {
    const open = [this.#hub, this.#cdn].filter((server) => server.listening);
    const closed = open.map((server) => once(server.close(), "close"));
    for (const server of open) server.closeAllConnections();
    await Promise.all(closed);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #serve(server: HubRequest["server"], answer: (exchange: Exchange) => Promise<void>): Server {
    return createServer((request, response) => {
      const { method = "GET", url = "/", headers } = request;
      const token = headers.authorization?.replace(/^Bearer /, "");
      this.requests.push({ server, method, url, token, range: headers.range });
      const fault = this.#take("status", (each) => url.includes(each.url ?? ""));
      if (fault) return refuse(response, fault.status, "An injected fault");
      // A client that hangs up makes the answer fail.
      answer({ request, response, token, url: new URL(url, `http://${headers.host}`) }).catch(() =>
        response.destroy(),
      );
    });
  }

  async #answerAsHub(exchange: Exchange): Promise<void> {
    const { response, url, token } = exchange;
    const limit = this.#take("rate limit", (each) => url.href.includes(each.url ?? ""));
    if (limit) this.#limitedUntilMs = performance.now() + limit.seconds * 1000;
    const waitSeconds = Math.ceil((this.#limitedUntilMs - performance.now()) / 1000);
    if (waitSeconds > 0) {
      const bucket = url.pathname.includes("/resolve") ? "resolvers" : "api";
      return refuse(response, 429, "Too many requests", { RateLimit: `"${bucket}";r=0;t=${waitSeconds}` });
    }

    const route = (RESOLVE_CACHE.exec(url.pathname) ?? API.exec(url.pathname) ?? RESOLVE.exec(url.pathname))
      ?.groups;
    if (!route) return refuse(response, 404, "Sorry, we can't find the page you are looking for.");
    const { kind, id = "", call = "revision" } = route;
    const [revision, path] = [
      decodeURIComponent(route["revision"] ?? "main"),
      decodeURIComponent(route["path"] ?? ""),
    ];

    const repository = this.#repositories.get(kind === "datasets" ? `datasets/${id}` : id);
    const mayRead =
      repository?.access === "public" || (token !== undefined && repository?.readers.has(token) === true);
    if (!repository || (repository.access === "private" && !mayRead)) {
      if (token === undefined) return refuse(response, 401, "Invalid username or password.");
      return refuse(response, 404, "Repository not found", { "X-Error-Code": "RepoNotFound" });
    }
    if (!mayRead && call !== "revision" && call !== "tree") {
      return refuse(response, token === undefined ? 401 : 403, `Access to ${id} is restricted.`, {
        "X-Error-Code": "GatedRepo",
      });
    }
    if (call === "auth-check") return void response.end("OK");

    const found = repository.find(revision);
    if (!found)
      return refuse(response, 404, `Invalid rev id: ${revision}`, { "X-Error-Code": "RevisionNotFound" });
    const { commit, files } = found;
    if (call === "revision") {
      const siblings = [...files.keys()].map((rfilename) => ({ rfilename }));
      const { access } = repository;
      return sendJson(response, {
        id,
        sha: commit,
        private: access === "private",
        gated: access === "gated" && "manual",
        siblings,
      });
    }
    response.setHeader("X-Repo-Commit", commit);
    if (call === "tree") return this.#list(exchange, files, path);

    const file = files.get(path);
    if (!file) return refuse(response, 404, "Entry not found", { "X-Error-Code": "EntryNotFound" });
    const stored = { repository: repository.name, path, file };
    if (call === "resolve-cache") return this.#send(exchange, stored);
    if (!file.lfs) {
      const location = `/api/resolve-cache/${kind ?? "models"}/${id}/${commit}/${encodeURIComponent(path)}`;
      return void response.writeHead(307, { Location: location, "X-Linked-Etag": `"${file.oid}"` }).end();
    }
    const signature = randomUUID();
    this.#links.set(signature, stored);
    const location = `${origin(this.#cdn)}/${file.lfs.oid}?Signature=${signature}`;
    response
      .writeHead(302, {
        Location: location,
        "X-Linked-Etag": `"${file.lfs.oid}"`,
        "X-Linked-Size": file.size,
      })
      .end();
  }

  async #answerAsCdn(exchange: Exchange): Promise<void> {
    const signature = exchange.url.searchParams.get("Signature") ?? "";
    const stored = this.#links.get(signature);
    if (stored && !this.#take("expired link", ({ file = stored.path }) => file === stored.path))
      return this.#send(exchange, stored);
    this.#links.delete(signature);
    exchange.response.writeHead(403).end("Request has expired");
  }

  #list({ response, url }: Exchange, files: ReadonlyMap<string, HubFile>, folder: string): void {
    const entries = new Map<string, object>();
    for (const [path, { size, oid, lfs }] of files) {
      entries.set(path, { type: "file", oid, size, lfs, path });
      for (let parent = dirname(path); parent !== "."; parent = dirname(parent)) {
        entries.set(parent, {
          type: "directory",
          oid: createHash("sha1").update(parent).digest("hex"),
          size: 0,
          path: parent,
        });
      }
    }
    const isRecursive = /^(true|1)$/i.test(url.searchParams.get("recursive") ?? "");
    const isListed = (path: string) =>
      isRecursive ? folder === "" || path.startsWith(`${folder}/`) : dirname(path) === (folder || ".");
    const paths = [...entries.keys()].filter(isListed).toSorted();
    if (folder !== "" && paths.length === 0)
      return refuse(response, 404, `${folder} does not exist`, { "X-Error-Code": "EntryNotFound" });

    const start = Number(url.searchParams.get("cursor"));
    const end = start + this.pageSize;
    if (end < paths.length) {
      url.searchParams.set("cursor", String(end));
      response.setHeader("Link", `<${url.href}>; rel="next"`);
    }
    sendJson(
      response,
      paths.slice(start, end).map((path) => entries.get(path)),
    );
  }

  async #send({ request, response }: Exchange, stored: StoredFile): Promise<void> {
    const { size, oid, lfs } = stored.file;
    const range = /^bytes=(\d+)-(\d*)$/.exec(request.headers.range ?? "");
    const start = Number(range?.[1] ?? 0);
    const end = range?.[2] ? Math.min(Number(range[2]) + 1, size) : size;
    if (range && start >= end)
      return void response.writeHead(416, { "Content-Range": `bytes */${size}` }).end();
    if (range) response.setHeader("Content-Range", `bytes ${start}-${end - 1}/${size}`);
    response.writeHead(range ? 206 : 200, {
      "Content-Length": end - start,
      "Accept-Ranges": "bytes",
      ETag: `"${lfs?.oid ?? oid}"`,
    });
    if (request.method === "HEAD") return void response.end();

    const fits = ({ file = stored.path, at }: { file?: string; at: number }) =>
      file === stored.path && start <= at && at < end;
    const stop = this.#take("cut", fits) ?? this.#take("stall", fits);
    const last = stop?.at ?? end;
    const wrong = this.#take("wrong byte", (each) => fits(each) && each.at < last);
    response.flushHeaders();
    await pipeline(this.#pace(stored, start, last, wrong?.at), response, { end: !stop });
    if (stop?.kind === "cut") response.write("", () => response.socket?.destroySoon());
  }

  async *#pace(
    { repository, path, file }: StoredFile,
    start: number,
    end: number,
    wrongAt = -1,
  ): AsyncGenerator<Buffer> {
    const key = `${repository}/${path}`;
    let position = start;
    let dueMs = performance.now();
    for await (const chunk of file.read(start, end)) {
      for (let offset = 0; offset < chunk.length; offset += PIECE_BYTES) {
        const piece = flipByte(chunk.subarray(offset, offset + PIECE_BYTES), wrongAt - position);
        dueMs += (piece.length / this.bytesPerSecond) * 1000;
        const waitMs = dueMs - performance.now();
        if (waitMs > 0) await setTimeout(waitMs);
        position += piece.length;
        yield piece;
        // Not reached if the client has left during the wait.
        this.served.set(key, (this.served.get(key) ?? 0) + piece.length);
      }
    }
  }

  #take<Kind extends HubFault["kind"]>(kind: Kind, fits: (fault: HubFault & { kind: Kind }) => boolean) {
    const fault = this.faults
      .filter((each): each is HubFault & { kind: Kind } => each.kind === kind)
      .find(fits);
    if (fault) this.faults.splice(this.faults.indexOf(fault), 1);
    return fault;
  }
}

function origin(server: Server): string {
  const { address, port } = server.address() as AddressInfo;
  return `http://${address}:${port}`;
}

function flipByte(piece: Buffer, index: number): Buffer {
  if (index < 0 || index >= piece.length) return piece;
  const copy = Buffer.from(piece);
  copy.writeUInt8(copy.readUInt8(index) ^ 0xff, index);
  return copy;
}

function sendJson(response: ServerResponse, body: unknown): void {
  response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(body));
}

function refuse(
  response: ServerResponse,
  status: number,
  error: string,
  headers: OutgoingHttpHeaders = {},
): void {
  response.writeHead(status, {
    "Content-Type": "application/json",
    "X-Error-Message": encodeURI(error).replaceAll("%20", " "),
    ...headers,
  });
  response.end(JSON.stringify({ error }));
}
