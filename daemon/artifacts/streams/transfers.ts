import { randomBytes } from "node:crypto";
import { setMaxListeners } from "node:events";
import { readFile, stat, utimes } from "node:fs/promises";
import type { Socket } from "node:net";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import type { GrantTransferRequest__Output } from "../../../proto/gen/gpumesh/v1/GrantTransferRequest.ts";
import { LinkDirection } from "./link-direction.ts";
import type { GrantFilesRequest } from "../../../proto/gen/gpumesh/v1/GrantFilesRequest.ts";
import { writeDurably, readDisposable } from "../../../runtime/node-files.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { listNames } from "../../../runtime/list-names.ts";
import { Interrupted, resuming } from "../../../transfer/faults.ts";
import type { Grant } from "../../../transfer/stream.ts";
import { handOver } from "../../workers/handed-sockets.ts";
import type { CopyCheck } from "../audit.ts";
import { UPLOAD_GRACE_MS } from "../cache.ts";
import { readLastUses } from "../last-uses.ts";
import type { FoundFile } from "../results/find-files.ts";
import { CallError } from "../../mesh/call-error.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import { secureContextOptions } from "../../mesh/tls/listener.ts";
import type { Peers } from "../../mesh/peers.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import type { Unpack } from "../trees/unpack-tree.ts";
import type { Unpacked } from "../trees/verify-unpacked.ts";
import type { CallContext } from "../../workers/worker-calls.ts";
import { NICE, WorkerProcess } from "../../workers/worker-process.ts";
import { takeBackIfReadable } from "../unreadable.ts";
import type { CheckOut } from "./check-out-tree.ts";
import type { Copy } from "./copy-results.ts";
import { chooseUpstream } from "./fan-out.ts";
import type { Fetch } from "./fetch-tree.ts";
import type { Fill } from "./fill-files.ts";
import { findSources } from "./find-sources.ts";
import { Lanes } from "./lanes.ts";
import type { Results } from "../results/made-results.ts";
import type { Damage, Repair } from "../results/check-results.ts";
import type { calls, Network, Pull } from "./transfer-worker.ts";
import type { UploadedRoot } from "./tree-services.ts";
import type { HubDownload, HubOutcome } from "../trees/hub-download.ts";
import type { FolderCopy, GrantedParts, WantedFolder } from "./copy-job-folder.ts";

const GRANT_MS_MAX = 15_000;
const LABEL_FILE = "label.json";
const UPLOAD_PREFIX = "upload.";
/** A client whose stream has broken tries again within this time. */
const SENDER_RETURNS_MS = 60_000;
/** A younger tree may be a copy of which the leader has yet to hear. */
const UNCOMMITTED_MS_MAX = 600_000;

export interface TransfersOptions {
  readonly self: string;
  /** The folder of the block store. */
  readonly store: string;
  readonly directory: Pick<Directory, "byName">;
  readonly peers: Pick<Peers, "connection">;
  readonly credentials: () => Credentials;
  /** In MB/s; undefined for none. */
  readonly transferLimit: number | undefined;
  readonly transferLanes?: number | undefined;
  /** As `CopySpace.measureFreeBytesMin`. */
  readonly measureFreeBytesMin: (job?: number) => number;
}

export interface WantedTree extends Pick<Fetch, "id" | "manifestOnly" | "isPrefetch"> {
  /** Roughly; it decides the number of lanes. */
  readonly bytes?: number;
  readonly from: readonly string[];
  /** The nodes that fetch it at the same time. */
  readonly gang?: readonly string[];
  /** Its name here and on those nodes; by default its id. */
  readonly name?: string;
  /** Its name on those nodes, if that is another. */
  readonly nameThere?: string;
  /** This node probably has all of it, although it is no holder. */
  readonly isCached?: boolean;
  /** The job whose checkpoint it is. */
  readonly jobId?: number;
}

type Progress = Pick<CallContext, "signal"> & Partial<CallContext>;

/** The daemon's side of the transfer process. The daemon only grants transfers, and sees none of their bytes. */
export class Transfers {
  readonly #options: TransfersOptions;
  readonly lanes: Lanes;
  readonly incoming = new LinkDirection();
  readonly #outgoing = new LinkDirection();
  readonly #worker: WorkerProcess<typeof calls>;
  readonly #inUse = new Set<{ readonly name: string }>();
  readonly #watchers = new Set<{ readonly name: string; readonly onBytes: (bytes: number) => void }>();
  /** The open ones, each with its lane. */
  readonly #offers = new Map<Grant, number>();

  constructor(options: TransfersOptions) {
    this.#options = options;
    // One process enforces a limit.
    this.lanes = new Lanes(options.transferLimit === undefined ? options.transferLanes : 1);
    this.#worker = this.lanes.worker(0);
  }

  get store(): string {
    return this.#options.store;
  }

  get isLimited(): boolean {
    return this.#options.transferLimit !== undefined;
  }

  /** Lets the holder of this key read the blocks of a tree. */
  async grantBlocks(
    { tree: name, lane, isPrefetch }: GrantTransferRequest__Output,
    publicKey: Uint8Array,
    onBytes: (bytes: number) => void,
  ): Promise<Grant> {
    const tree = { store: this.store, name, publicKey };
    const countSent = (bytes: number): void => {
      this.#outgoing.count(bytes);
      for (const watcher of this.#watchers) if (watcher.name === name) watcher.onBytes(bytes);
      onBytes(bytes);
    };
    const context = isPrefetch ? { signal: this.#outgoing.whileIdle() } : { onBytes: countSent };
    context.signal?.throwIfAborted();
    const offer = (grant: string) => this.lanes.worker(lane).call("offerBlocks", { ...tree, grant }, context);
    return this.#offer((grant) => this.#using(name, offer(grant)), lane % this.lanes.count).grant;
  }

  /** The same for its files, by their paths. */
  grantTreeFiles(
    name: string,
    publicKey: Uint8Array,
    onBytes: () => void,
    writtenOnly = false,
  ): Promise<Grant> {
    const tree = { store: this.store, name, publicKey, writtenOnly };
    return this.#offer((grant) => this.#worker.call("offerTreeFiles", { ...tree, grant }, { onBytes })).grant;
  }

  /** The same for the files in a job's folders. */
  grantResults(results: Results, publicKey: Uint8Array): Promise<Grant> {
    const context = { onBytes: this.#outgoing.count };
    const offer = (grant: string) =>
      this.#worker.call("offerResults", { ...results, publicKey, grant }, context);
    return this.#offer(offer).grant;
  }

  /** Lets the holder of the key upload a tree, and resolves once it is on the disk. */
  async receive(
    sender: {
      readonly publicKey: Uint8Array;
      readonly root: UploadedRoot;
      readonly receipts?: string | undefined;
    },
    onGrant: (grant: Grant) => void,
    signal: AbortSignal,
  ): ReturnType<typeof calls.offerUpload> {
    const name = UPLOAD_PREFIX + randomBytes(8).toString("hex");
    const upload = { ...sender, store: this.store, name, freeBytesMin: this.#options.measureFreeBytesMin() };
    const offer = this.#offer((grant) => this.#worker.call("offerUpload", { ...upload, grant }, { signal }));
    onGrant(await offer.grant);
    const tree = await this.#using(name, offer.over);
    await this.#using(name, this.fetch({ id: tree.id, from: [] }, { signal }));
    await this.discard([name]);
    return tree;
  }

  /** Stores files of the hub as a tree. Until that is whole, its blocks are in the working tree of this name. */
  async download(name: string, wanted: HubDownload, progress: Progress): Promise<HubOutcome> {
    const worker = new WorkerProcess<typeof calls>("unpack", "hub");
    worker.nice = NICE;
    const input = { ...wanted, store: this.store, name, freeBytesMin: this.#options.measureFreeBytesMin() };
    const downloading = worker.call("download", input, progress).finally(() => worker.stop());
    const outcome = await this.#using(name, downloading);
    if (outcome.kind !== "done") return outcome;
    await this.#using(name, this.fetch({ id: outcome.id, from: [] }, { signal: progress.signal }));
    await this.discard([name]);
    return outcome;
  }

  /**
   * Stores a folder of a job as a tree. An interrupted try leaves its blocks to the next one.
   *
   * @param askForParts is called for each try
   */
  async copyJobFolder(
    askForParts: () => Promise<GrantedParts>,
    wanted: WantedFolder,
    progress: Progress & { readonly onSize: (bytes: number) => void },
  ): Promise<FolderCopy> {
    const name = UPLOAD_PREFIX + randomBytes(8).toString("hex");
    const tree = { store: this.store, name, freeBytesMin: this.#options.measureFreeBytesMin() };
    const copying = resume(this.#countIncoming(progress), async (context) => {
      const order = { ...wanted, ...tree, ...this.network(), ...(await askForParts()) };
      const [copy] = await Promise.all([
        this.#worker.call("copyJobFolder", order, context),
        this.#worker.call("measureJobFolder", name).then(progress.onSize),
      ]);
      return copy;
    });
    try {
      const copy = await this.#using(name, copying);
      if (copy.kind === "stored")
        await this.#using(name, this.fetch({ id: copy.id, from: [] }, { signal: progress.signal }));
      return copy;
    } finally {
      // A new leader orders the copy again, and finds these blocks.
      if (!progress.signal.aborted) await this.discard([name]);
    }
  }

  /** Reports how many bytes of a tree other nodes have fetched, until the work ends. */
  watchSending<T>(name: string, work: Promise<T>, report: (total: number) => void): Promise<T> {
    let total = 0;
    const watcher = { name, onBytes: (bytes: number) => report((total += bytes)) };
    this.#watchers.add(watcher);
    return work.finally(() => this.#watchers.delete(watcher));
  }

  /** Passes a connection on before its handshake. Its caller reports any failure. */
  accept(socket: Socket, serverName: string): void {
    const lane = Number(/^lane(\d+)/.exec(serverName)?.[1] ?? 0);
    // A stranger must not be able to start the process.
    if (!this.#offers.values().some((offered) => offered === lane)) return void socket.destroy();
    const worker = this.lanes.worker(lane);
    handOver(socket, worker)
      .then((handed) => worker.call("serve", { ...handed, ...this.network() }))
      .catch(() => undefined);
  }

  /**
   * Gets what this node lacks of a tree, from all of its sources at once.
   *
   * @throws an error named DamagedBlock if all sources answer, and none has some block intact
   */
  fetch(wanted: WantedTree, progress: Progress): Promise<void> {
    return this.#pull(wanted, progress, (worker, pull, context) =>
      worker.call("fetch", { ...wanted, ...pull }, context),
    );
  }

  /** The same for the blocks that a snapshot names in its journal, until it is complete. */
  follow(wanted: WantedTree, journal: string, progress: Progress): Promise<void> {
    return this.#pull(wanted, progress, (worker, pull, context) =>
      worker.call("follow", { journal, ...pull }, context),
    );
  }

  /** The same into the files that the `PlannedFolder` of this name has planned. */
  fillFiles(
    wanted: WantedTree & Pick<Fill, "part" | "isReadNext"> & { readonly name: string },
    progress: Progress,
  ): Promise<void> {
    return this.#pull({ nameThere: wanted.id, ...wanted }, progress, (worker, pull, context) =>
      worker.call("fill", { ...wanted, ...pull }, context),
    );
  }

  /** The same into this node's store, and into a new folder that a job may change. */
  async checkOut(wanted: Pick<WantedTree, "from" | "gang"> & CheckOut, progress: Progress): Promise<void> {
    const isCached = await this.hasRoot(wanted.id);
    await this.#pull({ ...wanted, isCached }, progress, (worker, pull, context) =>
      worker.call("checkOut", { ...wanted, ...pull }, context),
    );
  }

  async #pull(
    {
      id,
      from,
      gang = [],
      bytes = 0,
      name = id,
      nameThere = name,
      part = 0,
      isCached = false,
      isPrefetch = false,
      manifestOnly = false,
      jobId,
    }: WantedTree & Pick<Fill, "part">,
    progress: Progress,
    call: (worker: WorkerProcess<typeof calls>, pull: Pull, context: Progress) => Promise<void>,
  ): Promise<void> {
    const { self, store, measureFreeBytesMin } = this.#options;
    const freeBytesMin = manifestOnly ? 0 : measureFreeBytesMin(jobId);
    const [upstream, holders] = [chooseUpstream(self, gang, from), from.filter((node) => node !== self)];
    const count = this.lanes.countFor(bytes);
    const failed = new AbortController();
    const signal = AbortSignal.any([progress.signal, failed.signal]);
    setMaxListeners(0, signal);
    const counted = isPrefetch ? progress : this.#countIncoming(progress);
    const runLane = (_: unknown, index: number): Promise<void> => {
      const lane = count === 1 ? 0 : index + part * count;
      const pullFrom = (sources: readonly Grant[], context: Progress): Promise<void> =>
        call(
          this.lanes.worker(lane),
          { ...this.network(), store, name, freeBytesMin, sources, upstream, lane: { index, count } },
          context,
        );
      const ask = (node: string): Promise<Grant> =>
        this.askForBlocks(node, node === upstream ? name : nameThere, lane, isPrefetch);
      let tries = 0;
      return resume({ ...counted, signal }, async (context) => {
        // A holder needs the others only for a damaged block.
        if (
          (isCached || from.includes(self)) &&
          (await pullFrom([], context).then(
            () => true,
            (error: unknown) => (isDamage(error) ? false : Promise.reject(error)),
          ))
        )
          return;
        const { sources, faults } = await findSources(holders, upstream, ask, tries++ > 0);
        await pullFrom(sources, context).catch((error: unknown) => {
          throw isDamage(error) && faults.length > 0 ? new Interrupted(faults.join("; ")) : error;
        });
      });
    };
    await this.#using(name, Promise.all(Array.from({ length: count }, runLane))).finally(() =>
      failed.abort(),
    );
  }

  #countIncoming({ signal, onBytes }: Progress): Progress {
    return { signal, onBytes: (bytes) => (this.incoming.count(bytes), onBytes?.(bytes)) };
  }

  /** Copies a job's folders from a node that has them. If it grants nothing, throws its gRPC error. */
  async copy(from: string, part: GrantFilesRequest, copy: Copy, progress: Progress): Promise<void> {
    await resume(this.#countIncoming(progress), async (context) => {
      const source = await this.askForFiles(from, { ...part, names: [...copy.names] });
      await this.#worker.call("copy", { ...copy, ...this.network(), source }, context);
    });
  }

  /** The same for the damaged blocks of this node's copy. Returns those that are left. */
  async repair(from: string, part: GrantFilesRequest, repair: Repair, progress: Progress): Promise<Damage[]> {
    const source = await this.askForFiles(from, part);
    return this.#worker.call("repairResults", { ...repair, ...this.network(), source }, progress);
  }

  /** As `measureResults`. */
  measure(from: string, part: GrantFilesRequest, signal: AbortSignal): Promise<number> {
    return resuming(async () => {
      const source = await this.askForFiles(from, part);
      return this.#worker.call("measure", { ...this.network(), source }, { signal });
    });
  }

  /** Makes a folder of a tree whose manifest is here. Its layout takes a process of its own, which leaves the streams running. */
  async unpack(wanted: Unpack, fill: () => Promise<void>, progress: Progress): Promise<void> {
    const worker = new WorkerProcess<typeof calls>("unpack");
    const unpacked = resuming(async () => {
      if (!(await worker.call("beginUnpack", { ...wanted, store: this.store }, progress))) return;
      await fill();
      await worker.call("endUnpack", undefined, progress);
    });
    await this.#using(wanted.id, this.#using(wanted.name, unpacked)).finally(() => worker.stop());
  }

  /** False if it has found and marked damage. */
  verifyUnpacked(unpacked: Unpacked, signal: AbortSignal): Promise<boolean> {
    const worker = new WorkerProcess<typeof calls>("unpack");
    worker.nice = NICE;
    return worker
      .call("verifyUnpacked", { ...unpacked, store: this.store }, { signal })
      .finally(() => worker.stop());
  }

  trees(): Promise<readonly string[]> {
    return listNames(join(this.store, "trees"));
  }

  /** A fetch that found no source leaves a tree without its root block. */
  async hasRoot(id: string): Promise<boolean> {
    takeBackIfReadable(join(this.store, "trees", id, id));
    const root = await ifExists(stat(join(this.store, "trees", id, id)));
    return root !== null && root.size > 0;
  }

  async hasBlock(digest: string): Promise<boolean> {
    return (await ifExists(stat(join(this.store, "blocks", digest)))) !== null;
  }

  readonly check: CopyCheck = async (name, { verify, signal }) =>
    (await this.hasRoot(name)) && this.#worker.call("check", { store: this.store, name, verify }, { signal });

  /** Keeps a `CheckpointLabel` with a whole tree. */
  label(id: string, json: string): Promise<void> {
    return writeDurably(join(this.store, "trees", id, LABEL_FILE), json);
  }

  /** Leaves out a damaged label, for which the leader would refuse the whole report. */
  async labels(): Promise<readonly string[]> {
    const labels = [];
    for (const name of await this.trees())
      if (!name.includes("."))
        labels.push(readDisposable<unknown>(join(this.store, "trees", name, LABEL_FILE), JSON.parse));
    return labels.filter((label) => label !== undefined).map((label) => JSON.stringify(label));
  }

  /** As in `Cache`. */
  async lastUses(): Promise<ReadonlyMap<string, number>> {
    const uses = await readLastUses(join(this.store, "trees"));
    for (const { name } of this.#inUse) uses.delete(name);
    return uses;
  }

  /** As in `Cache`. An interrupted upload waits for its sender while the disk has space, and code or an environment for its job. */
  async graceMs(name: string, isDiskShort: boolean): Promise<number> {
    if (name.startsWith(UPLOAD_PREFIX)) return isDiskShort ? SENDER_RETURNS_MS : UPLOAD_GRACE_MS;
    const root = await ifExists(readFile(join(this.store, "trees", name, name), "utf8"));
    return /"(?:owner|isCode)":/.test(root ?? "") ? UPLOAD_GRACE_MS : UNCOMMITTED_MS_MAX;
  }

  /** Deletes the working trees of an upload or an attempt, whose names have a dot. */
  discard(names: readonly string[]): Promise<void> {
    return this.deleteStored(names.filter((name) => name.includes(".")));
  }

  async deleteStored(names: readonly string[]): Promise<void> {
    for (const name of names) await this.#worker.call("remove", { store: this.store, name });
  }

  /** Whether a tree that is here is a user's environment. */
  async isPrivate(id: string): Promise<boolean> {
    const { owner } = await this.#worker.call("root", { store: this.store, name: id });
    return owner !== undefined;
  }

  /** The files of a tree, in pages. The last one is empty. */
  async *list(id: string, writtenOnly = false): AsyncGenerator<FoundFile[], void> {
    for (let page = 0; ; page++) {
      const files = await this.#worker.call("list", { store: this.store, name: id, page, writtenOnly });
      yield files;
      if (files.length === 0) return;
    }
  }

  listFolders(id: string): Promise<readonly string[]> {
    return this.#worker.call("listFolders", { store: this.store, name: id, writtenOnly: false });
  }

  /** One of its files, for a batch of items or a client that cannot open a stream. */
  async *read(
    id: string,
    path: string,
    start: number,
    writtenOnly = false,
  ): AsyncGenerator<ReturnType<typeof calls.read>, void> {
    for (let offset = start; ;) {
      const piece = await this.#using(
        id,
        this.#worker.call("read", { store: this.store, name: id, path, offset, writtenOnly }),
      );
      if (piece.data.length === 0) return;
      offset += piece.data.length;
      yield piece;
    }
  }

  stop(): void {
    this.lanes.stop();
  }

  /** `grant` resolves once the process has the offer, and rejects if it has refused it. */
  #offer<T>(
    begin: (grant: string) => Promise<T>,
    lane = 0,
  ): {
    readonly grant: Promise<Grant>;
    readonly over: Promise<T>;
  } {
    const grant = this.#locate({
      node: this.#options.self,
      grant: randomBytes(16).toString("hex") + (lane === 0 ? "" : `.${lane}`),
    });
    this.#offers.set(grant, lane);
    const over = begin(grant.grant).finally(() => this.#offers.delete(grant));
    return {
      grant: Promise.race([over, this.lanes.worker(lane).call("ping", undefined)]).then(() => grant),
      over,
    };
  }

  async #using<T>(name: string, work: Promise<T>): Promise<T> {
    const use = { name };
    this.#inUse.add(use);
    try {
      const result = await work;
      await utimes(join(this.store, "trees", name), new Date(), new Date()).catch(() => undefined);
      return result;
    } finally {
      this.#inUse.delete(use);
    }
  }

  async askForFiles(node: string, request: GrantFilesRequest): Promise<Grant> {
    const line = this.#options.peers.connection(node);
    if (line === null) throw new CallError(status.UNAVAILABLE, "its address is not known");
    const call = line.peer.grantFiles(request, { deadline: Date.now() + GRANT_MS_MAX });
    const [grant] = (await call.toArray()) as [Grant];
    return this.#locate(grant);
  }

  async askForBlocks(node: string, tree: string, lane: number, isPrefetch = false): Promise<Grant> {
    const signal = AbortSignal.timeout(GRANT_MS_MAX);
    const { peers } = this.#options;
    return this.#locate(
      await callPeer(peers, node, signal, "peer.grantTransfer", { tree, lane, isPrefetch }),
    );
  }

  #locate({ node, grant }: Omit<Grant, "address">): Grant {
    return { node, grant, address: this.#options.directory.byName(node)?.address ?? "" };
  }

  network(): Network {
    const { credentials, transferLimit } = this.#options;
    return {
      credentials: secureContextOptions(credentials()),
      bytesPerSecond: transferLimit && transferLimit * 1e6,
    };
  }
}

function resume<T>({ signal, onBytes }: Progress, transfer: (context: Progress) => Promise<T>): Promise<T> {
  return resuming((moved) => transfer({ signal, onBytes: (bytes) => (moved(), onBytes?.(bytes)) }));
}

/** Whether a worker has failed because a block is damaged or missing. */
export function isDamage(error: unknown): boolean {
  return error instanceof Error && error.name === "DamagedBlock";
}

export function isDiskFull(error: unknown): boolean {
  return error instanceof Error && error.name === "DiskFull";
}
