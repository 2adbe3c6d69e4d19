import type { IncomingMessage } from "node:http";
import { z } from "zod";
import { chooseFiles, HUB_FILES_MAX, type HubFile, type HubPatterns } from "../../model/data/hub-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { checkPath, storedPath } from "../../transfer/manifest.ts";
import { explainReply, HubOutage, HubRefusal, type HubAccess } from "./faults.ts";
import { requestHub } from "./request.ts";

const REDIRECTS_MAX = 8;
const REPLY_BYTES_MAX = 32 * 1024 * 1024;
/** With folders, and the files that patterns leave out. */
const ENTRIES_MAX = 3 * HUB_FILES_MAX;

const revisionReply = z.object({
  sha: z.string().regex(/^[0-9a-f]{40}$/),
  private: z.boolean().optional(),
  gated: z.union([z.boolean(), z.string()]).optional(),
});

const fileEntry = z.object({
  path: z
    .string()
    .max(1_024)
    .regex(/^[^\0]+$/),
  size: z.int().nonnegative(),
  oid: z.string().regex(/^[0-9a-f]{40}$/),
  lfs: z.object({ oid: z.string().regex(/^[0-9a-f]{64}$/) }).optional(),
});

/** Follows redirects, and returns the last reply with its address. Only the hub's own origin gets the token. */
export async function follow(
  { endpoint, token }: HubAccess,
  first: URL,
  headers: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<{ readonly reply: IncomingMessage; readonly url: URL }> {
  const hub = new URL(endpoint);
  for (let url = first, redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const login = token !== undefined && url.origin === hub.origin && { authorization: `Bearer ${token}` };
    const reply = await requestHub(url, { headers: { ...headers, ...login }, signal }).catch(
      (error: unknown) => {
        signal.throwIfAborted();
        throw new HubOutage(errorMessage(error));
      },
    );
    const {
      statusCode = 0,
      headers: { location },
    } = reply;
    if (statusCode < 300 || statusCode >= 400 || location === undefined) return { reply, url };
    reply.resume();
    url = new URL(location, url);
  }
  throw new HubRefusal(`${hub.host} redirects in a circle: check HF_ENDPOINT`);
}

/** The whole reply to a call of the API. Throws a HubRefusal or a HubOutage unless it is a success. */
async function callApi(access: HubAccess, url: string, signal: AbortSignal): Promise<Response> {
  const { reply } = await follow(access, new URL(url), { accept: "application/json" }, signal);
  using _ = { [Symbol.dispose]: () => reply.destroy() };
  if (reply.statusCode !== 200) throw explainReply(access, reply);
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of reply as AsyncIterable<Buffer>) {
      if ((bytes += chunk.length) > REPLY_BYTES_MAX) break;
      chunks.push(chunk);
    }
  } catch (error) {
    throw new HubOutage(`${new URL(url).host} has cut its answer: ${errorMessage(error)}`);
  }
  return new Response(Buffer.concat(chunks), { headers: { link: String(reply.headers["link"] ?? "") } });
}

/** Makes a refusal of an answer that is not the hub's. Its message would quote that answer. */
async function understanding<T>(
  { endpoint, repo }: HubAccess,
  signal: AbortSignal,
  read: () => Promise<T>,
): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof HubRefusal || error instanceof HubOutage || signal.aborted) throw error;
    throw new HubRefusal(
      `${new URL(endpoint).host} does not describe ${repo} as the Hugging Face hub would: check HF_ENDPOINT`,
    );
  }
}

/** The commit that the revision names now. Throws unless the token may read its files. */
export function resolveRevision(
  access: HubAccess,
  signal: AbortSignal,
): Promise<{ readonly commit: string; readonly isRestricted: boolean }> {
  const { endpoint, type, repo, revision } = access;
  const api = `${endpoint}/api/${type}s/${repo}`;
  return understanding(access, signal, async () => {
    const reply = await callApi(access, `${api}/revision/${encodeURIComponent(revision)}`, signal);
    const { sha, gated = false, private: isPrivate = false } = revisionReply.parse(await reply.json());
    // Anybody may list a gated repository.
    if (gated !== false) await callApi(access, `${api}/auth-check`, signal);
    return { commit: sha, isRestricted: isPrivate || gated !== false };
  });
}

/** The files of `access.revision` that the patterns choose, sorted by path. */
export async function listChosenFiles(
  access: HubAccess,
  patterns: HubPatterns,
  signal: AbortSignal,
): Promise<readonly HubFile[]> {
  const { listFiles } = await import("@huggingface/hub");
  const { endpoint, type, repo, revision } = access;
  const isChosen = chooseFiles(patterns);
  return understanding(access, signal, async () => {
    const files = new Map<string, HubFile>();
    let entries = 0;
    // The library would send the token to any host that a page names as its next one.
    const fetch = (url: unknown): Promise<Response> => callApi(access, String(url), signal);
    for await (const entry of listFiles({
      repo: { type, name: repo },
      revision,
      recursive: true,
      hubUrl: endpoint,
      fetch,
    })) {
      if (++entries > ENTRIES_MAX)
        throw new HubRefusal(
          `${repo} has more than ${ENTRIES_MAX} files and folders: download it with hf download, and use gpumesh data put`,
        );
      if (entry.type !== "file" || !isChosen(entry.path)) continue;
      const { path, size, oid, lfs } = fileEntry.parse(entry);
      checkPath(storedPath(path));
      files.set(path, { path, size, checksum: lfs?.oid ?? oid });
      if (files.size > HUB_FILES_MAX)
        throw new HubRefusal(
          `${repo} has more than ${HUB_FILES_MAX} files: choose fewer with include or exclude`,
        );
    }
    return files
      .values()
      .toArray()
      .toSorted((a, b) => (a.path < b.path ? -1 : 1));
  });
}
