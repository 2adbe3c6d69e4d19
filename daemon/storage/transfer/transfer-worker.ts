import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { createServer, type SecureContextOptions, type TLSSocket } from "node:tls";
import { StoredTree } from "../trees/block-store.ts";
import { BLOCK_BYTES, shownPath, type Entry } from "../trees/manifest.ts";
import type { CallContext } from "../worker-calls.ts";
import { BlockStream, sendBlocks, STALL_MS_MAX, type BlockSource } from "./block-stream.ts";
import { fetchTree, type Fetch } from "./fetch-tree.ts";

/** A tree in this node's block store. */
interface TreeName {
  readonly store: string;
  readonly name: string;
}

/** Each is valid once, for a short time, and for the holder of one key. */
const grants = new Map<string, TreeName & { readonly publicKey: Uint8Array }>();
const accepted = new Map<string, Socket>();
/** The tree that users have read last. They mostly read all of its files. */
let listed: { readonly name: string; readonly entries: ReadonlyMap<string, Entry> } | null = null;

/** The calls of the transfer process. */
export const calls = {
  grant: (granted: TreeName & { readonly publicKey: Uint8Array }): string => {
    const grant = randomBytes(16).toString("hex");
    grants.set(grant, granted);
    setTimeout(() => grants.delete(grant), STALL_MS_MAX);
    return grant;
  },

  /** Takes a connection. `serve` follows once the daemon has closed its duplicate, which would take bytes away. */
  accept: (_: null, { socket }: CallContext): string => {
    const connection = randomBytes(16).toString("hex");
    if (socket !== undefined)
      accepted.set(
        connection,
        socket.on("error", () => undefined),
      );
    return connection;
  },

  /** @param hello the bytes that the daemon has read */
  serve: async (input: {
    readonly connection: string;
    readonly hello: Buffer;
    readonly credentials: SecureContextOptions;
  }): Promise<void> => {
    const raw = accepted.get(input.connection);
    accepted.delete(input.connection);
    if (raw === undefined || raw.destroyed) return;
    const server = createServer({ ...input.credentials, requestCert: true, handshakeTimeout: STALL_MS_MAX });
    server.on("tlsClientError", (_, socket) => socket.destroy());
    server.on("secureConnection", (socket) => {
      socket.on("error", () => undefined).setTimeout(STALL_MS_MAX, () => socket.destroy());
      sendBlocks(socket, (grant) => redeem(grant, socket)).catch(() => socket.destroy());
    });
    raw.pause().unshift(input.hello);
    server.emit("connection", raw);
    await once(raw, "close");
  },

  fetch: async (
    input: TreeName &
      Fetch & { readonly sources: readonly BlockSource[]; readonly credentials: SecureContextOptions },
    { signal, onBytes }: CallContext,
  ): Promise<void> => {
    const streams = input.sources.map((source) => new BlockStream(source, input.credentials));
    const close = (): void => streams.forEach((stream) => stream.close("the transfer was cancelled"));
    signal.addEventListener("abort", close);
    await fetchTree(new StoredTree(input.store, input.name).create(), input, streams, onBytes).finally(close);
  },

  remove: ({ store, name }: TreeName): void => new StoredTree(store, name).remove(),

  /** The files and links of a tree that is named by its id. */
  list: (tree: TreeName) =>
    [...entriesByPath(tree)].flatMap(([path, entry]) => {
      if (entry.kind === "folder") return [];
      return entry.kind === "link"
        ? { path, size: 0, changedAtMs: 0, link: shownPath(entry.target), mode: 0 }
        : { path, size: entry.size, changedAtMs: Math.floor(entry.mtimeMs), link: "", mode: entry.mode };
    }),

  /** Bytes of one of these files, up to the end of a block; none at the end of the file. */
  read: (input: TreeName & { readonly path: string; readonly offset: number }) => {
    const entry = entriesByPath(input).get(input.path);
    if (entry?.kind !== "file") throw new Error(`there is no file ${input.path}`);
    const { size, blocks, offset = 0 } = entry;
    const digest = blocks[Math.floor(input.offset / BLOCK_BYTES)];
    if (digest === undefined || input.offset >= size) return { size, data: Buffer.alloc(0) };
    const start = offset + (input.offset % BLOCK_BYTES);
    const block = new StoredTree(input.store, input.name).read(digest);
    return { size, data: block.subarray(start, start + size - input.offset) };
  },
};

function redeem(grant: string, socket: TLSSocket): StoredTree | null {
  const granted = grants.get(grant);
  if (granted === undefined || socket.getPeerCertificate().pubkey?.equals(granted.publicKey) !== true)
    return null;
  grants.delete(grant);
  return new StoredTree(granted.store, granted.name);
}

/** Of several versions of a path, the first counts. */
function entriesByPath({ store, name }: TreeName): ReadonlyMap<string, Entry> {
  if (listed?.name === name) return listed.entries;
  const entries = new Map<string, Entry>();
  for (const entry of new StoredTree(store, name).entries(name))
    if (!entries.has(shownPath(entry.path))) entries.set(shownPath(entry.path), entry);
  listed = { name, entries };
  return entries;
}
