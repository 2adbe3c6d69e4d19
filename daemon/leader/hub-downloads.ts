import type { NodeId } from "../../model/ids.ts";
import type { JobData, Submission } from "../../model/job/job.ts";
import type { FetchFromHubRequest } from "../../proto/gen/gpumesh/v1/FetchFromHubRequest.ts";
import type { HubProgress__Output } from "../../proto/gen/gpumesh/v1/HubProgress.ts";
import { backoffMs } from "../../runtime/backoff.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { every } from "../../runtime/periodic.ts";
import { findDownload } from "../../state/artifacts/hub-trees.ts";
import { askHubNodes, describeHubFiles, type HubNode } from "../orders/hub-nodes.ts";
import { openHubToken } from "../orders/open-secrets.ts";
import type { Store } from "../state-store/store.ts";
import { defined } from "../../model/defined.ts";
import { formatBytes } from "../../runtime/byte-size.ts";
import type { HubSnapshot, NoteDownload } from "../../model/data/hub.ts";
import { formatInstant } from "../../model/text/instant.ts";
import type { Logger } from "../../runtime/logger.ts";
import type { Peers } from "../mesh/peers.ts";

const LOOK_MS = 100;
/** Looking takes at most one part in so many of the leader's time. */
const LOOK_SHARE = 50;
/** They share the mesh's link to the hub. */
export const AT_ONCE_MAX = 4;
const BACKOFF = { firstMs: 1_000, maxMs: 60_000 };
/** A node keeps its download through so many failures in a row, because another one would begin anew. */
const NODE_FAILURES_MAX = 5;
/** A refusal that may pass counts once it has met so many tries with one user's token, each after the longest back-off. */
export const DENIALS_MAX = 10;

export interface HubDownloadsOptions {
  readonly store: Store;
  readonly peers: Pick<Peers, "connection">;
  readonly now: () => number;
  readonly log: Logger;
}

/** One job's need of files of the hub. */
interface Need {
  readonly job: Submission;
  readonly data: JobData;
  readonly hub: HubSnapshot;
}

interface Download {
  /** Null between its tries. */
  running: AbortController | null;
  /** By `performance.now`. */
  dueAtMs: number;
  readonly failures: Map<NodeId | null, number>;
  tries: number;
  /** By user. */
  readonly denials: Map<string, number>;
  /** For users. */
  status: string;
}

/** Has one node download the files of the hub for which jobs wait, once for all of those jobs. A new leader goes on with the node that has begun. */
export class HubDownloads {
  readonly #options: HubDownloadsOptions;
  readonly #stopLooking: () => void;
  /** By the key of their files. */
  readonly #downloads = new Map<string, Download>();
  #nextLookAtMs = 0;

  constructor(options: HubDownloadsOptions) {
    this.#options = options;
    this.#stopLooking = every(LOOK_MS, () => this.#look(), {
      onError: (error) => options.log(`cannot download from the hub: ${errorMessage(error)}`, "warn"),
    });
  }

  stop(): void {
    this.#stopLooking();
    for (const { running } of this.#downloads.values()) running?.abort();
  }

  statusOf(key: string): string | undefined {
    return this.#downloads.get(key)?.status;
  }

  async #look(): Promise<void> {
    const { store, now } = this.#options;
    const beganMs = performance.now();
    if (beganMs < this.#nextLookAtMs) return;
    const view = store.view();
    const needs = [...view.waitingWithHubData()].flatMap((job) =>
      (job.spec.data ?? []).flatMap((data) => (data.hub ? { job, data, hub: data.hub } : [])),
    );
    const [commands, missing] = [[] as NoteDownload[], new Map<string, readonly Need[]>()];
    for (const [key, same] of Map.groupBy(needs, ({ hub }) => hub.key)) {
      const known = same.find(({ data }) => data.content) ?? same[0];
      const content = (known && findDownload(view, known.data, now())) ?? null;
      if (same.some(({ data }) => data.content?.id !== content?.id))
        commands.push({ kind: "noteDownload", at: now(), key, content });
      else if (content === null) missing.set(key, same);
    }
    this.#dispatch(missing);
    this.#nextLookAtMs = beganMs + LOOK_SHARE * (performance.now() - beganMs);
    await Promise.all(commands.map((command) => store.propose(command)));
  }

  #dispatch(missing: ReadonlyMap<string, readonly Need[]>): void {
    for (const [key, { running }] of this.#downloads)
      if (!missing.has(key)) {
        running?.abort();
        this.#downloads.delete(key);
      }
    let free =
      AT_ONCE_MAX -
      this.#downloads
        .values()
        .filter(({ running }) => running)
        .toArray().length;
    for (const [key, needs] of missing) {
      const download = this.#downloads.getOrInsertComputed(key, () => ({
        running: null,
        dueAtMs: 0,
        tries: 0,
        denials: new Map(),
        failures: new Map(),
        status: `${AT_ONCE_MAX} other downloads come first`,
      }));
      if (download.running !== null || download.dueAtMs > performance.now() || free-- <= 0) continue;
      // Users take turns, each with the token of their newest job, so that a bad token holds up nobody else.
      const ofUsers = new Map(
        needs.toSorted((a, b) => a.job.id - b.job.id).map((need) => [need.job.submittedBy, need]),
      );
      const need = [...ofUsers.values()][download.tries++ % ofUsers.size];
      if (need !== undefined) void this.#try(download, need);
    }
  }

  async #try(download: Download, need: Need): Promise<void> {
    const { store, peers, now, log } = this.#options;
    const { job, data, hub } = need;
    const { signal } = (download.running = new AbortController());
    let node: NodeId | null = null;
    try {
      download.status = "";
      node = chooseNode(await askHubNodes(store.view(), peers, job.spec, data), hub.bytes, download.failures);
      const { stored, refusal, mayPass, outage, waitMs } = await this.#call(node, need, signal, (text) => {
        download.status = `${text}, on ${node}`;
      });
      const denials = (download.denials.get(job.submittedBy) ?? 0) + (mayPass ? 1 : 0);
      download.denials.set(job.submittedBy, denials);
      // A firewall may deny only this node.
      if (mayPass) download.failures.set(node, (download.failures.get(node) ?? 0) + 1);
      if (stored) {
        const content = { id: stored.id, bytes: stored.bytes, nodes: [node], tree: true } as const;
        await store.propose({ kind: "noteDownload", at: now(), key: hub.key, content });
      } else if (mayPass && denials < DENIALS_MAX) postpone(download, `${refusal}`, BACKOFF.maxMs, now());
      else if (refusal !== undefined) {
        await store.propose({
          kind: "failDownload",
          at: now(),
          job: job.id,
          reason: `cannot download ${data.from}: ${refusal}`,
        });
      } else if (waitMs === undefined) throw new Error(outage);
      else postpone(download, `${outage}`, waitMs, now());
    } catch (error) {
      const failures = (download.failures.get(node) ?? 0) + 1;
      download.failures.set(node, failures);
      const why = `${node === null ? "" : `on ${node}, `}${errorMessage(error)}`;
      if (!signal.aborted) log(`job ${job.id}: cannot download ${data.from} now: ${why}`, "warn");
      postpone(download, why, backoffMs(BACKOFF, failures), now());
    }
    download.running = null;
  }

  /** Resolves with the node's last message. */
  async #call(
    node: NodeId,
    { job, data, hub }: Need,
    signal: AbortSignal,
    onText: (text: string) => void,
  ): Promise<HubProgress__Output> {
    const view = this.#options.store.view();
    const connection = this.#options.peers.connection(node);
    if (connection === null) throw new Error("its address is not known");
    const { from = "", include = [], exclude = [] } = data;
    const request: FetchFromHubRequest = {
      files: describeHubFiles(view, data),
      from,
      endpoint: hub.endpoint,
      commit: hub.commit,
      bytes: hub.bytes,
      include: [...include],
      exclude: [...exclude],
      ...defined({ token: openHubToken(view, job) }),
    };
    signal.throwIfAborted();
    const call = connection.peer.fetchFromHub(request);
    signal.addEventListener("abort", () => call.cancel());
    for await (const message of call as AsyncIterable<HubProgress__Output>)
      if (message.text === undefined) return message;
      else onText(message.text);
    throw new Error("the node has ended the call");
  }
}

function postpone(download: Download, why: string, ms: number, now: number): void {
  download.dueAtMs = performance.now() + ms;
  download.status = `${why}; next try at ${formatInstant(now + ms)}`;
}

/** Nodes that have failed take turns. Among the others it is the one with a head start, or else one that has the space and may run the job. */
function chooseNode(
  asked: readonly (HubNode | null)[],
  bytes: number,
  failures: ReadonlyMap<NodeId | null, number>,
): NodeId {
  const rounds = ({ node }: HubNode): number => Math.floor((failures.get(node) ?? 0) / NODE_FAILURES_MAX);
  const fits = ({ freeBytes }: HubNode): number => Number(freeBytes > 2 * bytes);
  const [best] = asked
    .filter((one): one is HubNode => one !== null && one.totalBytes > bytes)
    .toSorted(
      (a, b) =>
        rounds(a) - rounds(b) ||
        b.headStart - a.headStart ||
        fits(b) - fits(a) ||
        Number(b.isInPool) - Number(a.isInPool) ||
        b.freeBytes - a.freeBytes,
    );
  if (best === undefined)
    throw new Error(`no node that answers has a disk of more than ${formatBytes(bytes)}`);
  return best.node;
}
