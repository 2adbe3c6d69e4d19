import { randomBytes } from "node:crypto";
import { readFile, stat, utimes } from "node:fs/promises";
import type { Socket } from "node:net";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import type { GrantFilesRequest } from "../../../proto/gen/gpumesh/v1/GrantFilesRequest.ts";
import { writeDurably } from "../../../runtime/durable-file.ts";
import { errorMessage } from "../../../runtime/errors.ts";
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
import type { CallContext } from "../../workers/worker-calls.ts";
import { WorkerProcess } from "../../workers/worker-process.ts";
import { takeBackIfReadable } from "../unreadable.ts";
import type { Copy } from "./copy-results.ts";
import { chooseUpstream } from "./fan-out.ts";
import type { Fetch } from "./fetch-tree.ts";
import type { Results } from "./serve-results.ts";
import type { calls, Network } from "./transfer-worker.ts";

const GRANT_MS_MAX = 15_000;
const LABEL_FILE = "label.json";
const UPLOAD_PREFIX = "upload.";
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
}

export interface WantedTree extends Omit<Fetch, "upstream"> {
  readonly from: readonly string[];
  /** The nodes that fetch it at the same time. */
  readonly gang?: readonly string[];
  /** Its name here and on those nodes; by default its id. */
  readonly name?: string;
  /** Its name on those nodes, if that is another. */
  readonly nameThere?: string;
}

type Progress = Pick<CallContext, "signal"> & Partial<CallContext>;

/** The daemon's side of the transfer process. The daemon only grants transfers, and sees none of their bytes. */
export class Transfers {
  readonly #options: TransfersOptions;
  readonly #worker = new WorkerProcess<typeof calls>("transfer");
  readonly #inUse = new Set<{ readonly name: string }>();
  #offers = 0;

  constructor(options: TransfersOptions) {
    this.#options = options;
  }

  get store(): string {
    return this.#options.store;
  }

  /** Lets the holder of this key read the blocks of a tree. */
  grantBlocks(name: string, publicKey: Uint8Array): Promise<Grant> {
    const tree = { store: this.store, name, publicKey };
    return this.#offer((grant) => this.#using(name, this.#worker.call("offerBlocks", { ...tree, grant })))
      .grant;
  }

  /** The same for its files, by their paths. */
  grantTreeFiles(name: string, publicKey: Uint8Array, onBytes: () => void): Promise<Grant> {
    const tree = { store: this.store, name, publicKey };
    return this.#offer((grant) => this.#worker.call("offerTreeFiles", { ...tree, grant }, { onBytes })).grant;
  }

  /** The same for the files in a job's folders. */
  grantResults(results: Results, publicKey: Uint8Array): Promise<Grant> {
    return this.#offer((grant) => this.#worker.call("offerResults", { ...results, publicKey, grant })).grant;
  }

  /** Lets the holder of the key upload a tree, and resolves once it is on the disk. */
  async receive(
    sender: {
      readonly publicKey: Uint8Array;
      readonly owner: string | undefined;
      readonly receipts?: string | undefined;
    },
    onGrant: (grant: Grant) => void,
    signal: AbortSignal,
  ): ReturnType<typeof calls.offerUpload> {
    const name = UPLOAD_PREFIX + randomBytes(8).toString("hex");
    const upload = { ...sender, store: this.store, name };
    const offer = this.#offer((grant) => this.#worker.call("offerUpload", { ...upload, grant }, { signal }));
    onGrant(await offer.grant);
    const tree = await offer.over;
    await this.fetch({ id: tree.id, from: [] }, { signal });
    await this.discard([name]);
    return tree;
  }

  /** Passes a connection on before its handshake. Its caller reports any failure. */
  accept(socket: Socket): void {
    // A stranger must not be able to start the process.
    if (this.#offers === 0) return void socket.destroy();
    handOver(socket, this.#worker)
      .then((handed) => this.#worker.call("serve", { ...handed, ...this.#network() }))
      .catch(() => undefined);
  }

  /**
   * Gets what this node lacks of a tree, from all of its sources at once.
   *
   * @throws an error named DamagedBlock if all sources answer, and none has some block intact
   */
  async fetch({ gang = [], ...wanted }: WantedTree, progress: Progress): Promise<void> {
    const { self, store } = this.#options;
    const { from, name = wanted.id, nameThere = name } = wanted;
    const upstream = chooseUpstream(self, gang, from);
    const others = [...from, upstream ?? self].filter((node) => node !== self);
    await resume(progress, async (context) => {
      const faults: string[] = [];
      const asked = others.map((node) =>
        this.#askForBlocks(node, nameThere).catch((error: unknown) => {
          if (node !== upstream) faults.push(errorMessage(error));
          return [];
        }),
      );
      const sources = (await Promise.all(asked)).flat();
      try {
        const input = { ...wanted, ...this.#network(), store, name, sources, upstream };
        await this.#using(name, this.#worker.call("fetch", input, context));
      } catch (error) {
        throw isDamage(error) && faults.length > 0 ? new Interrupted(faults.join("; ")) : error;
      }
    });
  }

  /** Copies a job's folders from a node that has them. If it grants nothing, throws its gRPC error. */
  async copy(from: string, part: GrantFilesRequest, copy: Copy, progress: Progress): Promise<void> {
    await resume(progress, async (context) => {
      const line = this.#options.peers.connection(from);
      if (line === null) throw new CallError(status.UNAVAILABLE, "its address is not known");
      const call = line.peer.grantFiles(
        { ...part, names: [...copy.names] },
        { deadline: Date.now() + GRANT_MS_MAX },
      );
      const [grant] = (await call.toArray()) as [Grant];
      await this.#worker.call("copy", { ...copy, ...this.#network(), source: this.#locate(grant) }, context);
    });
  }

  /** Writes a tree of this node as a folder. That takes a process of its own, which leaves the streams running. */
  async unpack(wanted: Unpack, progress: Progress): Promise<void> {
    const worker = new WorkerProcess<typeof calls>("unpack");
    const unpacked = resume(progress, (context) =>
      worker.call("unpack", { ...wanted, store: this.store }, context),
    );
    await this.#using(wanted.id, unpacked).finally(() => worker.stop());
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

  async labels(): Promise<readonly string[]> {
    const labels = [];
    for (const name of await this.trees())
      if (!name.includes("."))
        labels.push(await ifExists(readFile(join(this.store, "trees", name, LABEL_FILE), "utf8")));
    return labels.filter((label) => label !== null);
  }

  /** As in `Cache`. */
  async lastUses(): Promise<ReadonlyMap<string, number>> {
    const uses = await readLastUses(join(this.store, "trees"));
    for (const { name } of this.#inUse) uses.delete(name);
    return uses;
  }

  /** As in `Cache`. An interrupted upload waits for its sender, and the folder of an environment for the other folders. */
  async graceMs(name: string): Promise<number> {
    const root = await ifExists(readFile(join(this.store, "trees", name, name), "utf8"));
    return name.startsWith(UPLOAD_PREFIX) || root?.includes('"owner":')
      ? UPLOAD_GRACE_MS
      : UNCOMMITTED_MS_MAX;
  }

  /** Deletes the working trees of an upload or an attempt, whose names have a dot. */
  discard(names: readonly string[]): Promise<void> {
    return this.deleteStored(names.filter((name) => name.includes(".")));
  }

  async deleteStored(names: readonly string[]): Promise<void> {
    for (const name of names) await this.#worker.call("remove", { store: this.store, name });
  }

  /** The files of a tree, in pages. The last one is empty. */
  async *list(id: string): AsyncGenerator<FoundFile[], void> {
    for (let page = 0; ; page++) {
      const files = await this.#worker.call("list", { store: this.store, name: id, page });
      yield files;
      if (files.length === 0) return;
    }
  }

  /** One of them, for a client that cannot open a stream. */
  async *read(id: string, path: string, start: number): AsyncGenerator<ReturnType<typeof calls.read>, void> {
    for (let offset = start; ;) {
      const piece = await this.#worker.call("read", { store: this.store, name: id, path, offset });
      if (piece.data.length === 0) return;
      offset += piece.data.length;
      yield piece;
    }
  }

  stop(): void {
    this.#worker.stop();
  }

  /** `grant` resolves once the process has the offer, and rejects if it has refused it. */
  #offer<T>(begin: (grant: string) => Promise<T>): {
    readonly grant: Promise<Grant>;
    readonly over: Promise<T>;
  } {
    const grant = this.#locate({ node: this.#options.self, grant: randomBytes(16).toString("hex") });
    this.#offers += 1;
    const over = begin(grant.grant).finally(() => (this.#offers -= 1));
    return { grant: Promise.race([over, this.#worker.call("ping", undefined)]).then(() => grant), over };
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

  async #askForBlocks(node: string, tree: string): Promise<Grant> {
    const signal = AbortSignal.timeout(GRANT_MS_MAX);
    const { peers } = this.#options;
    return this.#locate(
      await callPeer<Grant>(peers, node, signal, ({ peer }, done) => peer.grantTransfer({ tree }, done)),
    );
  }

  #locate({ node, grant }: Omit<Grant, "address">): Grant {
    return { node, grant, address: this.#options.directory.byName(node)?.address ?? "" };
  }

  #network(): Network {
    const { credentials, transferLimit } = this.#options;
    return {
      credentials: secureContextOptions(credentials()),
      bytesPerSecond: transferLimit && transferLimit * 1e6,
    };
  }
}

function resume(
  { signal, onBytes }: Progress,
  transfer: (context: Progress) => Promise<void>,
): Promise<void> {
  return resuming((moved) => transfer({ signal, onBytes: (bytes) => (moved(), onBytes?.(bytes)) }));
}

/** Whether a worker has failed because a block is damaged or missing. */
export function isDamage(error: unknown): boolean {
  return error instanceof Error && error.name === "DamagedBlock";
}

export function isDiskFull(error: unknown): boolean {
  return error instanceof Error && error.name === "DiskFull";
}

/**
 * Fetches a tree and uses it. A block that this node already had may be damaged. It is absent once it was read, so the next
 * turn fetches it. Returns the error of a failed fetch, or null.
 */
export async function fetchAndUse(
  fetch: () => Promise<void>,
  use: () => Promise<void>,
): Promise<Error | null> {
  for (let damage = ""; ;) {
    const fault = await fetch().then(
      () => null,
      (error: unknown) => error as Error,
    );
    try {
      if (fault === null) await use();
      return fault;
    } catch (error) {
      if (!isDamage(error) || errorMessage(error) === damage) throw error;
      damage = errorMessage(error);
    }
  }
}
