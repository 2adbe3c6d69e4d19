import type { IncomingMessage } from "node:http";
import type { HubAddress } from "../../model/data/hub.ts";

/** The hub counts requests in windows of this length. */
const RATE_WINDOW_MS = 300_000;
const RATE_WAIT_MS_DEFAULT = 60_000;

/** Another try would fail alike. The message says what to do. */
export class HubRefusal extends Error {
  override readonly name = "HubRefusal";
}

/** Another try may succeed. */
export class HubOutage extends Error {
  override readonly name = "HubOutage";
  /** Set if the hub has limited the rate of requests. */
  readonly waitMs: number | undefined;

  constructor(message: string, waitMs?: number) {
    super(message);
    this.waitMs = waitMs;
  }
}

/** A firewall in front of the hub answers so for a while, and the hub itself for good. */
export class HubDenial extends HubOutage {}

/** One repository, as one user reaches it. */
export interface HubAccess extends HubAddress {
  readonly endpoint: string;
  readonly token: string | undefined;
}

/** The path of the repository's page, below which its files are too. */
export function locateRepository({ endpoint, type, repo }: HubAccess): string {
  return `${endpoint}/${type === "dataset" ? "datasets/" : ""}${repo}`;
}

/** Explains a reply that is no success. It quotes nothing of the reply, which any server may have sent. */
export function explainReply(access: HubAccess, { statusCode = 0, headers }: IncomingMessage): Error {
  const { endpoint, type, repo, revision, token } = access;
  const [hub, page] = [new URL(endpoint).host, locateRepository(access)];
  if (statusCode === 429) return new HubOutage(`${hub} limits the rate of requests`, readWaitMs(headers));
  if (statusCode >= 500 || statusCode === 408)
    return new HubOutage(`${hub} answers with status ${statusCode}`);
  const logIn = "set HF_TOKEN, or run hf auth login";
  const code = headers["x-error-code"];
  if (code === "GatedRepo")
    return new HubRefusal(
      token === undefined
        ? `${repo} is gated: accept its licence at ${page}, then ${logIn}`
        : `${repo} is gated, and your token may not read it: accept its licence at ${page}, and wait until access is granted`,
    );
  if (code === "RevisionNotFound")
    return new HubRefusal(`${repo} has no branch, tag or commit ${revision}: see ${page}`);
  if (code === "EntryNotFound") return new HubRefusal(`${hub} no longer has a file of ${repo}: see ${page}`);
  if (statusCode === 403 && code === undefined)
    return new HubDenial(
      `${hub} answers with status 403; if that lasts, check the permissions of your token`,
    );
  if (statusCode === 401 && token !== undefined)
    return new HubRefusal(
      `${hub} does not accept your token for ${repo}: check the name, or renew the token and ${logIn}`,
    );
  if (![401, 403, 404].includes(statusCode))
    return new HubRefusal(`${hub} answers with status ${statusCode} for ${repo}: check HF_ENDPOINT`);
  // The hub does not tell a private repository from none.
  const ifPrivate =
    token === undefined ? `if it is private, ${logIn}` : "if it is private, your token may not read it";
  const ifData = type === "model" ? `; for a data set, write hf://datasets/${repo}` : "";
  return new HubRefusal(
    `${hub} has no ${type === "model" ? "model" : "data set"} ${repo}: check the name; ${ifPrivate}${ifData}`,
  );
}

/** `RateLimit: "api";r=0;t=55` has the seconds until the next window (huggingface.co/docs/hub/rate-limits). */
function readWaitMs(headers: IncomingMessage["headers"]): number {
  const seconds = Number(/\bt=(\d+)/.exec(String(headers["ratelimit"]))?.[1] ?? headers["retry-after"]);
  return seconds >= 0 ? Math.min(RATE_WINDOW_MS, (seconds + 1) * 1_000) : RATE_WAIT_MS_DEFAULT;
}
