import { hash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { memoize } from "../../../model/memoize.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { describeCommit, passOn } from "./upstream.ts";
import { answerPinned } from "./pinned-answers.ts";
import { findPinnedCall } from "./pinned-call.ts";
import { type PinnedRepo, readTree, type TreeEntry } from "./pinned-repos.ts";
import { sendError } from "./replies.ts";

export interface HubEndpointOptions {
  /** From `deriveEndpointUrl`. */
  readonly url: string;
  readonly repos: readonly PinnedRepo[];
  /** The hub for all other requests. It may be a secret of the job, so this throws while those are not known. */
  readonly upstream: () => string;
  /** Libraries print their URLs into logs that other users can read, so the secret path alone would not protect a gated model. */
  readonly isOfJob: (socket: Socket) => Promise<boolean>;
}

const CONNECTIONS_MAX = 1_024;
/** Longer than clients keep an idle connection, or one could send a request just as the server closes it. */
const IDLE_MS_MAX = 120_000;

/** The hub as one part sees it. The node answers for the job's repositories from its own copies, and passes all else on. */
export class HubEndpoint {
  readonly #options: HubEndpointOptions;
  readonly #url: URL;
  // An upload may take any time.
  readonly #server = createServer(
    { requestTimeout: 0, keepAliveTimeout: IDLE_MS_MAX },
    (request, response) => {
      this.#answer(request, response).catch((error: unknown) => {
        if (response.headersSent) response.destroy();
        else
          sendError(
            response,
            error instanceof URIError || error instanceof SyntaxError ? 400 : 500,
            errorMessage(error),
          );
      });
    },
  );
  readonly #isOfJob: HubEndpointOptions["isOfJob"];
  readonly #trees = new Map<PinnedRepo, ReadonlyMap<string, TreeEntry>>();
  /** The hub is asked once, however many ranks ask the node. */
  readonly #descriptions = new Map<PinnedRepo, Promise<object>>();
  #listening: Promise<unknown> | null = null;

  constructor(options: HubEndpointOptions) {
    this.#options = options;
    this.#url = new URL(options.url);
    this.#isOfJob = memoize(options.isOfJob);
    this.#server.maxConnections = CONNECTIONS_MAX;
    // A failed accept, as at the limit of open files, must not end the daemon.
    this.#server.on("error", () => undefined).unref();
  }

  /** Safe to repeat. */
  async listen(): Promise<void> {
    const { hostname, port } = this.#url;
    this.#listening ??= once(this.#server.listen(Number(port), hostname), "listening");
    await this.#listening.catch((error: unknown) => {
      this.#listening = null;
      throw error;
    });
  }

  /** Safe to repeat. */
  async close(): Promise<void> {
    await this.#listening?.catch(() => undefined);
    this.#listening = null;
    this.#server.close().closeAllConnections();
  }

  async tree(pinned: PinnedRepo): Promise<ReadonlyMap<string, TreeEntry>> {
    return this.#trees.get(pinned) ?? this.#trees.getOrInsert(pinned, await readTree(pinned));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url, repos, upstream } = this.#options;
    const { method = "GET", url: whole = "" } = request;
    const secret = `${this.#url.pathname}/`;
    // Digests, so that the time of the comparison tells nothing.
    const knowsSecret = hash("sha256", whole.slice(0, secret.length)) === hash("sha256", secret);
    if (!knowsSecret || !(await this.#isOfJob(request.socket)))
      return sendError(response, 403, "this endpoint serves only the processes of one gpumesh job");

    const target = whole.slice(secret.length - 1);
    const [pathname = "", query] = target.split("?", 2);
    const call = findPinnedCall(repos, method, pathname);
    if (call === null) return passOn({ request, response, target, upstream: upstream(), own: url });

    const { pinned } = call;
    const describe = (): Promise<object> =>
      this.#descriptions.getOrInsertComputed(pinned, () =>
        describeCommit(upstream, pinned, request.headers.authorization),
      );
    await answerPinned({
      ...call,
      request,
      response,
      query: new URLSearchParams(query),
      entries: await this.tree(pinned),
      describe,
    });
  }
}
