import { readdir, stat } from "node:fs/promises";
import type { Socket } from "node:net";
import { join } from "node:path";
import type { GrantTransferReply__Output } from "../../../proto/gen/gpumesh/v1/GrantTransferReply.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import { hostAndPort, transferServerName } from "../../mesh/channels.ts";
import type { Directory } from "../../mesh/directory.ts";
import { secureContextOptions } from "../../mesh/listener.ts";
import type { Peers } from "../../mesh/peers.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { daemonServerName } from "../../security/identity.ts";
import { messageOf } from "../bring-code.ts";
import type { CallContext } from "../worker-calls.ts";
import { WorkerProcess } from "../worker-process.ts";
import type { BlockSource } from "./block-stream.ts";
import type { Fetch } from "./fetch-tree.ts";
import type { calls } from "./transfer-worker.ts";

const GRANT_MS_MAX = 15_000;
const GRANT_VALID_MS = 30_000;
const PIECE_BYTES = 262_144;

export interface TransfersOptions {
  readonly self: string;
  /** The folder of the block store. */
  readonly store: string;
  readonly directory: Pick<Directory, "byName">;
  readonly peers: Pick<Peers, "line">;
  readonly credentials: () => Credentials;
}

export interface WantedTree extends Fetch {
  readonly from: readonly string[];
  /** Its name here and on those nodes; by default its id. */
  readonly name?: string;
  /** Its name on those nodes, if that is another. */
  readonly nameThere?: string;
}

/** The daemon's side of the transfer process. The daemon only grants transfers, and sees none of their bytes. */
export class Transfers {
  readonly #options: TransfersOptions;
  readonly #worker = new WorkerProcess<typeof calls>("transfer");
  #grantedAt = -Infinity;

  constructor(options: TransfersOptions) {
    this.#options = options;
  }

  get store(): string {
    return this.#options.store;
  }

  /** Lets the holder of this key read a tree of this node, over one connection. */
  async grant(name: string, publicKey: Uint8Array): Promise<string> {
    const grant = await this.#worker.call("grant", { store: this.store, name, publicKey });
    this.#grantedAt = performance.now();
    return grant;
  }

  /** Passes a connection on before its handshake. The receiver reports any failure. */
  accept(socket: Socket): void {
    // A stranger must not be able to start the process.
    if (performance.now() - this.#grantedAt > GRANT_VALID_MS) return void socket.destroy();
    const hello = socket.read() as Buffer;
    const credentials = secureContextOptions(this.#options.credentials());
    this.#worker
      .call("accept", null, { socket })
      .finally(() => socket.destroy())
      .then((connection) => this.#worker.call("serve", { connection, hello, credentials }))
      .catch(() => undefined);
  }

  /**
   * Gets what this node lacks of a tree, from all of its sources at once.
   *
   * @throws an error named DamagedBlock if all sources answer, and none has some block intact
   */
  async fetch(
    wanted: WantedTree,
    context: Pick<CallContext, "signal"> & Partial<CallContext>,
  ): Promise<void> {
    const { from, name = wanted.id, nameThere = name } = wanted;
    const others = from.filter((node) => node !== this.#options.self);
    const asked = await Promise.allSettled(others.map((node) => this.#source(node, nameThere)));
    const sources = asked.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
    const faults = asked.flatMap((answer) => (answer.status === "rejected" ? messageOf(answer.reason) : []));
    const credentials = secureContextOptions(this.#options.credentials());
    try {
      await this.#worker.call("fetch", { ...wanted, store: this.store, name, sources, credentials }, context);
    } catch (error) {
      throw isDamage(error) && faults.length > 0 ? new Error(faults.join("; ")) : error;
    }
  }

  /** The names of the trees that nothing has been added to since this time (Unix ms). */
  async unchangedSince(time: number): Promise<readonly string[]> {
    const folder = join(this.store, "trees");
    const names: string[] = [];
    for (const name of await readdir(folder).catch(() => [])) {
      const found = await stat(join(folder, name)).catch(() => null);
      if (found !== null && found.mtimeMs < time) names.push(name);
    }
    return names;
  }

  async remove(names: readonly string[]): Promise<void> {
    for (const name of names) await this.#worker.call("remove", { store: this.store, name });
  }

  list(id: string): Promise<ReturnType<typeof calls.list>> {
    return this.#worker.call("list", { store: this.store, name: id });
  }

  async *read(id: string, path: string, start: number): AsyncGenerator<ReturnType<typeof calls.read>, void> {
    for (let offset = start, size = Infinity; offset < size;) {
      const read = await this.#worker.call("read", { store: this.store, name: id, path, offset });
      if (read.data.length === 0) return;
      [offset, size] = [offset + read.data.length, read.size];
      for (let at = 0; at < read.data.length; at += PIECE_BYTES)
        yield { size, data: read.data.subarray(at, at + PIECE_BYTES) };
    }
  }

  stop(): void {
    this.#worker.stop();
  }

  async #source(node: string, tree: string): Promise<BlockSource> {
    const { peers, directory } = this.#options;
    const { grant } = await callPeer<GrantTransferReply__Output>(
      peers,
      node,
      AbortSignal.timeout(GRANT_MS_MAX),
      ({ peer }, done) => peer.grantTransfer({ tree }, done),
    );
    const names = { serverName: transferServerName, certificateName: daemonServerName(node) };
    return { node, grant, ...names, ...hostAndPort(directory.byName(node)?.address ?? "") };
  }
}

/** Whether a worker has failed because a block is damaged or missing. */
export function isDamage(error: unknown): boolean {
  return error instanceof Error && error.name === "DamagedBlock";
}

export function isDiskFull(error: unknown): boolean {
  return error instanceof Error && error.name === "DiskFull";
}
