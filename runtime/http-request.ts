import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { errorMessage } from "./errors.ts";
import { proxyVariables } from "./proxy-variables.ts";

const REPLY_LENGTH_MAX = 1_000_000;

export interface HttpRequest {
  /** `proxy` obeys HTTPS_PROXY, HTTP_PROXY and NO_PROXY. `direct` ignores them, even under NODE_USE_ENV_PROXY. */
  readonly route: "proxy" | "direct";
  readonly method?: "GET" | "PUT" | "POST";
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

interface HttpReply {
  readonly status: number;
  readonly statusText: string;
  /** Cut at `REPLY_LENGTH_MAX`. */
  readonly text: string;
}

/**
 * Sends one request to a server outside the mesh, and follows no redirect. `fetch` cannot choose the route for each
 * request. Errors name neither the path nor a proxy's password, because users get to see them.
 */
export async function httpRequest(url: URL, options: HttpRequest): Promise<HttpReply> {
  const { route, method = "GET", body, timeoutMs } = options;
  const { Agent, request } =
    url.protocol === "https:" ? await import("node:https") : await import("node:http");
  const timeout = AbortSignal.timeout(timeoutMs);
  const signal = AbortSignal.any([timeout, options.signal ?? timeout]);
  try {
    // Only the agent's own time limit closes the connection to a proxy that never answers.
    const agent = new Agent({ timeout: timeoutMs, proxyEnv: route === "proxy" ? proxyVariables() : {} });
    const headers = { "user-agent": "gpumesh", ...options.headers };
    // Errors after the reply has begun also reach its reader.
    const sent = request(url, { agent, method, headers, signal })
      .on("error", () => {})
      .end(body);
    const [reply] = (await once(sent, "response", { signal })) as [IncomingMessage];
    return {
      status: reply.statusCode ?? 0,
      statusText: reply.statusMessage ?? "",
      text: await readText(reply),
    };
  } catch (error) {
    const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
    const why = errorMessage(first).replaceAll(/\/\/.*@/g, "//");
    throw new Error(timeout.aborted ? `timed out after ${timeoutMs / 1_000} s` : why, { cause: error });
  }
}

async function readText(reply: IncomingMessage): Promise<string> {
  let text = "";
  for await (const chunk of reply.setEncoding("utf8")) {
    text += String(chunk);
    if (text.length >= REPLY_LENGTH_MAX) break;
  }
  return text.slice(0, REPLY_LENGTH_MAX);
}
