import { hash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { HUB_ENDPOINT, parseHubAddress, type HubSnapshot } from "../../../model/data/hub.ts";
import type { JobData, JobSpec } from "../../../model/job/job.ts";
import { findDownload } from "../../../state/artifacts/hub-trees.ts";
import { HubOutage, HubRefusal, type HubAccess, locateRepository } from "../../hub/faults.ts";
import { listChosenFiles, resolveRevision } from "../../hub/repository.ts";
import { CallError } from "../../mesh/call-error.ts";
import { askHubNodes } from "../../orders/hub-nodes.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { defined } from "../../../model/defined.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { SlowWork, type WorkOrder } from "../slow-work.ts";
import { formatInstant } from "../../../model/text/instant.ts";

const TRIES_MAX = 3;
const RETRY_MS = 500;
const LISTS_KEPT_MAX = 256;

const questions = new SlowWork<JobData>();
/** A commit never changes, so a loop of submits lists it once. */
const lists = new Map<string, HubSnapshot>();

/** The hub as a submitter reaches it. */
export interface HubLogin extends Pick<HubAccess, "endpoint" | "token"> {
  /** The submitter has a token, but for another endpoint. */
  readonly isWithheld?: boolean;
}

/** Throws a CallError for values that no request could carry. */
export function parseHubLogin(endpoint: string | undefined, token: string | undefined): HubLogin {
  const url = URL.parse(endpoint?.trim() || HUB_ENDPOINT);
  if (
    url === null ||
    !/^https?:$/.test(url.protocol) ||
    url.username + url.password + url.search + url.hash !== ""
  )
    throw new CallError(
      status.INVALID_ARGUMENT,
      "HF_ENDPOINT: give a URL such as https://hub.example.com, without a login or a query",
    );
  if (token !== undefined && !/^[!-~]{0,4096}$/.test(token.trim()))
    throw new CallError(status.INVALID_ARGUMENT, "HF_TOKEN has characters that no token has: copy it again");
  return { endpoint: url.href.replace(/\/+$/, ""), token: token?.trim() || undefined };
}

/**
 * Pins the commit, unless the entry has one. Throws a CallError unless the login may read the files, and a node could store them,
 * and as `SlowWork.ask`.
 */
export async function pinHubSource(
  context: ApiContext,
  data: JobData,
  spec: JobSpec,
  { requestId, ...login }: HubLogin & { readonly requestId: string },
): Promise<JobData> {
  const { content: _, ...asked } = data;
  const key = hash("sha256", JSON.stringify([requestId, asked, login, spec.pool]));
  const run: WorkOrder<JobData>["run"] = async (onProgress, signal) => {
    const pinned = await retrying(() => askHub(asked, login, signal), onProgress, signal).catch(
      (error: unknown) => {
        if (!(error instanceof HubRefusal || error instanceof HubOutage)) throw error;
        const advice = error instanceof HubOutage ? adviseOnOutage(error) : "";
        throw new CallError(
          status.FAILED_PRECONDITION,
          `${data.from}: ${error.message}${advice}${/your token|HF_TOKEN/.test(error.message) ? adviseOnToken(login) : ""}`,
        );
      },
    );
    const content = findDownload(storeOf(context).view(), pinned, context.now());
    if (content !== undefined) return { ...pinned, content };
    await checkDisks(context, spec, pinned);
    return pinned;
  };
  return questions.ask(key, () => ({ key, activity: `asking the hub about ${data.from}`, run }));
}

async function askHub(data: JobData, login: HubLogin, signal: AbortSignal): Promise<JobData> {
  const address = parseHubAddress(data.from);
  // A rerun of a public model needs no hub.
  if (address === undefined || (data.hub !== undefined && !data.isPrivate)) return data;
  const access = { ...address, ...login, revision: data.hub?.commit ?? address.revision };
  const { commit, isRestricted } = await resolveRevision(access, signal);
  const hub = data.hub ?? (await listOnce({ ...access, revision: commit }, data, signal));
  return defined({ ...data, hub, isPrivate: isRestricted || undefined });
}

async function listOnce(
  access: HubAccess,
  { include, exclude }: JobData,
  signal: AbortSignal,
): Promise<HubSnapshot> {
  const { endpoint, type, repo, revision: commit } = access;
  const name = JSON.stringify([endpoint, type, repo, commit, include, exclude]);
  const known = lists.get(name);
  if (known !== undefined) return known;
  const files = await listChosenFiles(access, { include, exclude }, signal);
  if (files.length === 0) {
    const why = (include ?? exclude) ? "include and exclude choose none of its files" : "it has no files";
    throw new HubRefusal(`${why}: see ${locateRepository(access)}`);
  }
  const key = hash("sha256", JSON.stringify([endpoint, type, repo, files]));
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  if (lists.size >= LISTS_KEPT_MAX) lists.clear();
  return lists.getOrInsert(name, { endpoint, commit, key, files: files.length, bytes });
}

/** Waits out a rate limit, or a short outage. */
async function retrying<T>(
  ask: () => Promise<T>,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<T> {
  for (let tries = 1; ; tries++)
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof HubOutage) || tries === TRIES_MAX) throw error;
      const { message, waitMs = RETRY_MS } = error;
      onProgress(`${message}; next try at ${formatInstant(Date.now() + waitMs)}`);
      await sleep(waitMs, undefined, { signal });
    }
}

function adviseOnToken({ endpoint, isWithheld }: HubLogin): string {
  return isWithheld
    ? `. The job names this endpoint, and your shell does not, so your token was not sent. Only if you trust that host: export HF_ENDPOINT=${endpoint}`
    : "";
}

function adviseOnOutage({ waitMs }: HubOutage): string {
  return waitMs === undefined
    ? "; submit again, or set HF_ENDPOINT to a mirror that the mesh's nodes reach"
    : `; submit again in ${Math.ceil(waitMs / 1_000)} s`;
}

/** One node stores the download, and each node of the job unpacks a copy. Whole disks count, because caches are evicted. */
async function checkDisks(context: ApiContext, spec: JobSpec, data: JobData): Promise<void> {
  const view = storeOf(context).view();
  const asked = await askHubNodes(view, context.peers, spec, data);
  const nodes = asked.filter((one) => one !== null);
  if (nodes.length === 0 || nodes.length < asked.length) return;
  const bytes = data.hub?.bytes ?? 0;
  const countCopies = (some: typeof nodes): number =>
    some.reduce((sum, { totalBytes }) => sum + Math.floor(totalBytes / bytes), 0);
  const inPool = nodes.filter(({ isInPool }) => isInPool);
  // The machines of an empty pool have disks that nobody knows yet.
  const isUnpackable = inPool.length === 0 || countCopies(inPool) >= 1;
  if (bytes === 0 || (isUnpackable && countCopies(nodes) >= (inPool.length === 0 ? 1 : 2))) return;
  const largest = Math.max(...(isUnpackable ? nodes : inPool).map(({ totalBytes }) => totalBytes));
  const where = isUnpackable ? "the mesh" : `pool ${spec.pool}`;
  throw new CallError(
    status.FAILED_PRECONDITION,
    `${data.from} has ${formatBytes(bytes)}, which is stored once and unpacked on each node of the job, but the largest disk in ${where} has ${formatBytes(largest)}: choose fewer files, as in --data '${data.from},include=*.safetensors,include=*.json', or add a node with a larger disk`,
  );
}
