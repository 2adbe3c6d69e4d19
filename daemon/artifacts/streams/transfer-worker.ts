import type { SecureContextOptions } from "node:tls";
import { storedPath } from "../../../transfer/manifest.ts";
import { TransferStream, type Grant } from "../../../transfer/stream.ts";
import { Throttle, type Throttles } from "../../../transfer/throttle.ts";
import { accept, shakeHands, type HandedSocket } from "../../workers/handed-sockets.ts";
import { Receipts } from "../receipts.ts";
import { StoredTree } from "../trees/block-store.ts";
import { checkTree } from "../trees/check-tree.ts";
import { TreeFiles } from "../trees/tree-files.ts";
import { unpackTree, type Unpack } from "../trees/unpack-tree.ts";
import { shareThread, type CallContext } from "../../workers/worker-calls.ts";
import { copyResults, type Copy } from "./copy-results.ts";
import { fetchTree, type Fetch } from "./fetch-tree.ts";
import { Grants, type GrantedTransfer, type Service } from "./grants.ts";
import { serveResults, type Results } from "./serve-results.ts";
import { serveBlocks, Upload } from "./tree-services.ts";

const PIECE_BYTES = 262_144;

/** A tree in this node's block store. */
interface TreeName {
  readonly store: string;
  readonly name: string;
}

/** Comes with each call that opens a stream, so that a new process needs no other call first. */
export interface Network {
  readonly credentials: SecureContextOptions;
  /** For all streams together, in each direction; undefined for no cap. */
  readonly bytesPerSecond: number | undefined;
}

const grants = new Grants();
const arriving = new Set<TreeName>();
let throttles: Throttles | undefined;
/** The tree that users have read last. They mostly read all of its files. */
let lastRead: TreeFiles | undefined;

/** The calls of the transfer process. An offer returns when its stream is over. */
export const calls = {
  /** Returns once the calls before it have begun. */
  ping: (): void => undefined,

  offerBlocks: ({ store, name, ...offer }: TreeName & GrantedTransfer, context: CallContext) => {
    const isArriving = (): boolean => arriving.values().some((tree) => tree.name === name);
    return grants.offer(offer, serveBlocks(new StoredTree(store, name), isArriving), context);
  },

  offerTreeFiles: (input: TreeName & GrantedTransfer, context: CallContext) => {
    const files = openFiles(input);
    const service: Service = (request) =>
      request.verb === "read" ? files.read(request.path, request.offset, request.length).data : undefined;
    return grants.offer(input, service, context);
  },

  offerResults: async (input: Results & GrantedTransfer, context: CallContext) => {
    await using service = serveResults(input);
    await grants.offer(input, service, context);
  },

  offerUpload: async (
    input: TreeName &
      GrantedTransfer & { readonly owner: string | undefined; readonly receipts?: string | undefined },
    context: CallContext,
  ) => {
    const upload = new Upload(input.store, input.name, new Receipts(input.receipts));
    await grants.offer(input, upload.service, context);
    return upload.complete(input.owner);
  },

  accept,

  serve: async (input: Network & HandedSocket): Promise<void> => {
    const socket = await shakeHands(input, input.credentials);
    if (socket !== null) grants.serve(socket, shareThrottles(input));
  },

  fetch: async (
    input: TreeName & Fetch & Network & { readonly sources: readonly Grant[] },
    { signal, onBytes }: CallContext,
  ): Promise<void> => {
    const tree = new StoredTree(input.store, input.name).create();
    const streams = input.sources.map((source) => dial(source, input, signal));
    arriving.add(input);
    await fetchTree(tree, input, streams, onBytes).finally(() => {
      arriving.delete(input);
      for (const stream of streams) stream.close();
    });
  },

  copy: (input: Copy & Network & { readonly source: Grant }, { signal, onBytes }: CallContext) => {
    const stream = dial(input.source, input, signal);
    return copyResults(stream, input, onBytes).finally(() => stream.close());
  },

  /** Blocks its process. */
  unpack: (input: Unpack & { readonly store: string }, { onBytes }: CallContext) =>
    unpackTree(input.store, input, onBytes),

  check: ({ store, name, verify }: TreeName & { readonly verify: boolean }, { signal }: CallContext) =>
    checkTree(store, name, verify, signal),

  remove: async ({ store, name }: TreeName): Promise<void> => {
    const steps = new StoredTree(store, name).removeInSteps();
    while (!steps.next().done) await shareThread();
  },

  list: (input: TreeName & { readonly page: number }) => openFiles(input).list(input.page),

  read: (input: TreeName & { readonly path: string; readonly offset: number }) =>
    openFiles(input).read(storedPath(input.path), input.offset, PIECE_BYTES),
};

function dial(source: Grant, network: Network, signal: AbortSignal): TransferStream {
  return new TransferStream(source, { ...network, signal, throttles: shareThrottles(network) });
}

function shareThrottles({ bytesPerSecond }: Network): Throttles | undefined {
  if (bytesPerSecond === undefined) return undefined;
  return (throttles ??= { sending: new Throttle(bytesPerSecond), receiving: new Throttle(bytesPerSecond) });
}

function openFiles({ store, name }: TreeName): TreeFiles {
  return lastRead?.id === name ? lastRead : (lastRead = new TreeFiles(store, name));
}
