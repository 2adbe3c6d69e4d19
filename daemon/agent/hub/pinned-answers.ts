import { open } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { PinnedCall } from "./pinned-call.ts";
import type { TreeEntry } from "./pinned-repos.ts";
import { sendError, sendJson } from "./replies.ts";

export interface PinnedExchange extends PinnedCall {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  readonly entries: ReadonlyMap<string, TreeEntry>;
  /** The hub's description of the commit, such as its tags; empty if the hub gives none. */
  readonly describe: () => Promise<object>;
}

const FORM_BYTES_MAX = 1_000_000;
/**
 * `huggingface_hub` stores no listing with a malformed hash (`is_valid_tree_entries`). In a `cache_dir` that outlasts the job, one that
 * patterns have cut would stand for the whole commit.
 */
const UNCACHEABLE = { xetHash: "*" };

/** Answers as the hub would for a repository that has only the pinned commit, with only the chosen files. */
export async function answerPinned(exchange: PinnedExchange): Promise<void> {
  const { kind, pinned, response, entries } = exchange;
  switch (kind) {
    case "auth-check":
      return void response.end();
    case "revision": {
      const files = [...entries.values()].filter(({ type }) => type === "file");
      const siblings = files.map(({ path, size }) => ({ rfilename: path, size }));
      return sendJson(response, {
        id: pinned.repo,
        ...(await exchange.describe()),
        sha: pinned.commit,
        siblings,
      });
    }
    case "tree":
      return sendTree(exchange);
    case "paths-info":
      return sendPathsInfo(exchange);
    case "resolve":
      return sendFile(exchange);
  }
}

function sendTree(exchange: PinnedExchange): void {
  const { path: folder, query, entries, response } = exchange;
  if (folder !== "" && entries.get(folder)?.type !== "directory") return sendAbsence(exchange);
  const isRecursive = /^(?:true|1)$/i.test(query.get("recursive") ?? "");
  const isListed = ({ path }: TreeEntry): boolean =>
    isRecursive ? folder === "" || path.startsWith(`${folder}/`) : dirname(path) === (folder || ".");
  sendJson(
    response,
    [...entries.values()].filter(isListed).map((entry) => ({ ...entry, ...UNCACHEABLE })),
  );
}

async function sendPathsInfo({ request, response, entries }: PinnedExchange): Promise<void> {
  let body = "";
  for await (const chunk of request.setEncoding("utf8")) {
    body += String(chunk);
    if (body.length > FORM_BYTES_MAX) return sendError(response, 413, "ask for fewer paths at a time");
  }
  // Python's client sends a form, and JavaScript's sends JSON.
  const paths = request.headers["content-type"]?.includes("json")
    ? [(JSON.parse(body) as { readonly paths?: unknown }).paths].flat()
    : new URLSearchParams(body).getAll("paths");
  sendJson(
    response,
    paths.flatMap((path) => entries.get(String(path)) ?? []),
  );
}

async function sendFile(exchange: PinnedExchange): Promise<void> {
  const { request, response, pinned, entries } = exchange;
  const entry = entries.get(exchange.path);
  if (entry?.type !== "file") return sendAbsence(exchange);
  const { path, size, oid } = entry;
  const range = parseRange(request.headers.range, size);
  const { start, end } = range ?? { start: 0, end: size };
  if (range && start >= end)
    return void response.writeHead(416, { "Content-Range": `bytes */${size}` }).end();

  await using file = await open(join(pinned.folder, path));
  response.writeHead(range ? 206 : 200, {
    "X-Repo-Commit": pinned.commit,
    ETag: `"${oid}"`,
    "Accept-Ranges": "bytes",
    "Content-Length": end - start,
    ...(range && { "Content-Range": `bytes ${start}-${end - 1}/${size}` }),
  });
  if (request.method === "HEAD" || size === 0) return void response.end();
  await pipeline(file.createReadStream({ start, end: end - 1, highWaterMark: 1 << 20 }), response);
}

function sendAbsence({ response, pinned, path }: PinnedExchange): void {
  // Given the commit, a client records in its cache that the commit lacks the file.
  if (pinned.isWhole) response.setHeader("X-Repo-Commit", pinned.commit);
  const advice = pinned.isWhole ? "" : ", or the job's include and exclude patterns leave it out";
  sendError(
    response,
    404,
    `commit ${pinned.commit} of ${pinned.repo} has no ${path}${advice}`,
    "EntryNotFound",
  );
}

/** `end` is exclusive. Null asks for the whole file, which RFC 9110 allows as the answer to any other form. */
function parseRange(header: string | undefined, size: number): { start: number; end: number } | null {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(header ?? "") ?? [];
  if (first) return { start: Number(first), end: last ? Math.min(Number(last) + 1, size) : size };
  return last ? { start: Math.max(0, size - Number(last)), end: size } : null;
}
