import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import { requestHub } from "../../hub/request.ts";
import type { PinnedRepo } from "./pinned-repos.ts";
import { sendError } from "./replies.ts";

interface Passage {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The path and query below either endpoint. */
  readonly target: string;
  /** The URLs of the two endpoints, without a slash at the end. */
  readonly upstream: string;
  readonly own: string;
}

/** They describe one connection (RFC 9110, 7.6.1). */
const HOP_HEADERS = new Set([
  "connection",
  "expect",
  "host",
  "keep-alive",
  "proxy-authorization",
  "te",
  "upgrade",
]);
export const DESCRIBE_MS_MAX = 3_000;
const DESCRIPTION_LENGTH_MAX = 4_000_000;

/** Sends a request on to the hub, with the job's own token if it has one. The job itself follows a redirect, so large files bypass the daemon. */
export async function passOn(passage: Passage): Promise<void> {
  const { request, response, target, upstream } = passage;
  const gone = new AbortController();
  response.once("close", () => gone.abort());
  let reply: IncomingMessage;
  try {
    const { method = "GET", headers } = request;
    reply = await requestHub(new URL(upstream + target), {
      method,
      headers: withoutHopHeaders(headers),
      body: request,
      signal: gone.signal,
    });
  } catch (error) {
    // As after a connection error, the library then looks into its cache.
    return sendError(response, 502, `the node ${errorMessage(error)}`);
  }
  const { location, link, "transfer-encoding": _, ...others } = withoutHopHeaders(reply.headers);
  response.writeHead(reply.statusCode ?? 502, {
    ...others,
    ...(location !== undefined && { location: toOwnUrl(location, passage) }),
    ...(link !== undefined && {
      link: String(link).replaceAll(/(?<=<)[^>]*/g, (url) => toOwnUrl(url, passage)),
    }),
  });
  await pipeline(reply, response);
}

/**
 * The hub's record of a commit, from whose tags `transformers` infers a task or corrects a tokenizer. Empty if the hub refuses it or is
 * slow, because no job may depend on the hub for its own repositories.
 */
export async function describeCommit(
  upstream: () => string,
  { type, repo, commit }: PinnedRepo,
  authorization: string | undefined,
): Promise<object> {
  try {
    const url = new URL(`${upstream()}/api/${type}s/${repo}/revision/${commit}`);
    const signal = AbortSignal.timeout(DESCRIBE_MS_MAX);
    const reply = await requestHub(url, { headers: { ...(authorization && { authorization }) }, signal });
    let text = "";
    for await (const chunk of reply.setEncoding("utf8"))
      if ((text += String(chunk)).length > DESCRIPTION_LENGTH_MAX) return {};
    return reply.statusCode === 200 ? (JSON.parse(text) as object) : {};
  } catch {
    return {};
  }
}

/** A client sends its token only to its own endpoint, and a renamed repository may lead to a pinned one. */
function toOwnUrl(reference: string, { target, upstream, own }: Passage): string {
  const href = URL.parse(reference, upstream + target)?.href ?? reference;
  const base = new URL(upstream).href.replace(/\/$/, "");
  if (!href.startsWith(`${base}/`)) return href;
  // huggingface_hub 0.36 follows a redirect to a file's metadata only if it has no host.
  return (URL.canParse(reference) ? own : new URL(own).pathname) + href.slice(base.length);
}

function withoutHopHeaders(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_HEADERS.has(name)));
}
