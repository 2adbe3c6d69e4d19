import type { SecureContextOptions } from "node:tls";
import { shareThread } from "../../../runtime/turns.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { storedPath } from "../../../transfer/manifest.ts";
import { TransferStream, type Grant } from "../../../transfer/stream.ts";
import { Throttle, type Throttles } from "../../../transfer/throttle.ts";
import { accept, shakeHands, type HandedSocket } from "../../workers/handed-sockets.ts";
import {
  compareResults,
  findResult,
  forgetSuperseded,
  hashResults,
  hasUnreadableResults,
  listMissingResults,
  readResult,
  repairResults,
  verifyResults,
  type Repair,
} from "../results/check-results.ts";
import type { Results } from "../results/made-results.ts";
import { Receipts } from "../receipts.ts";
import { StoredTree } from "../trees/block-store.ts";
import { checkTree } from "../trees/check-tree.ts";
import { PlannedFolder } from "../trees/placed-blocks.ts";
import { TreeFiles } from "../trees/tree-files.ts";
import { beginUnpack, type Unpack } from "../trees/unpack-tree.ts";
import { verifyUnpacked, type Unpacked } from "../trees/verify-unpacked.ts";
import type { CallContext } from "../../workers/worker-calls.ts";
import type { Lane } from "./block-sources.ts";
import { checkOutTree, type CheckOut } from "./check-out-tree.ts";
import { copyResults, measureResults, type Copy } from "./copy-results.ts";
import { fetchTree, followSnapshot, type Fetch } from "./fetch-tree.ts";
import { fillFiles, type Fill } from "./fill-files.ts";
import { Grants, type GrantedTransfer } from "./grants.ts";
import { serveResults } from "./serve-results.ts";
import { serveBlocks, serveTreeFiles, Upload, type UploadedRoot } from "./tree-services.ts";
import type { HubDownload } from "../trees/hub-download.ts";
import { resultsKey } from "../../../model/job/results.ts";
import { copyJobFolder, type GrantedParts, type WantedFolder } from "./copy-job-folder.ts";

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

interface WrittenTree extends TreeName {
  /** As for `needSpace`. */
  readonly freeBytesMin: number;
}

/** A call that gets blocks from other nodes. */
export interface Pull extends WrittenTree, Network {
  readonly sources: readonly Grant[];
  readonly upstream: string | undefined;
  readonly lane: Lane;
}

type FolderOrder = WrittenTree & Network & WantedFolder & GrantedParts;

const folderSizes = new Map<string, Promise<number>>();
let endUnpack: Awaited<ReturnType<typeof beginUnpack>> = null;
const grants = new Grants();
const arriving = new Set<TreeName>();
let throttles: Throttles | undefined;
type TreeView = TreeName & Pick<TreeFiles, "writtenOnly">;

/** The tree that users have read last. They mostly read all of its files. */
let lastRead: TreeFiles | undefined;
/** A fetch follows, which stores it under its id. */
let lastUpload: Pick<Fetch, "id" | "fileBlocks"> | undefined;

/** The calls of the transfer process. An offer returns when its stream is over. */
export const calls = {
  /** Returns once the calls before it have begun. */
  ping: (): void => undefined,

  offerBlocks: ({ store, name, ...offer }: TreeName & GrantedTransfer, context: CallContext) => {
    const isArriving = (): boolean => arriving.values().some((tree) => tree.name === name);
    return grants.offer(offer, serveBlocks(new StoredTree(store, name), isArriving), context);
  },

  offerTreeFiles: (input: TreeView & GrantedTransfer, context: CallContext) => {
    return grants.offer(input, serveTreeFiles(openFiles(input)), context);
  },

  offerResults: async (input: Results & GrantedTransfer, context: CallContext) => {
    await using service = serveResults(input);
    await grants.offer(input, service, context);
  },

  offerUpload: async (
    input: WrittenTree &
      GrantedTransfer & { readonly root: UploadedRoot; readonly receipts?: string | undefined },
    context: CallContext,
  ) => {
    const upload = new Upload(input.store, input.name, new Receipts(input.receipts), input.freeBytesMin);
    await grants.offer(input, upload.service, context);
    const tree = await upload.complete(input.root);
    lastUpload = { id: tree.id, fileBlocks: upload.fileBlocks };
    return tree;
  },

  accept,

  serve: async (input: Network & HandedSocket): Promise<void> => {
    const socket = await shakeHands(input, input.credentials);
    if (socket !== null) grants.serve(socket, shareThrottles(input));
  },

  fetch: (input: Pull & Fetch, context: CallContext) =>
    pull(input, context, (streams) => {
      const wanted = lastUpload?.id === input.id ? { ...input, ...lastUpload } : input;
      return fetchTree(createTree(input), wanted, streams, context.onBytes);
    }),

  follow: (input: Pull & { readonly journal: string }, context: CallContext) =>
    pull(input, context, async ([source]) => {
      if (source) await followSnapshot(createTree(input), input, source, context.onBytes);
    }),

  fill: (input: Pull & Fill, context: CallContext) =>
    pull(input, context, (streams) =>
      fillFiles(new PlannedFolder(input.store, input.name, input.freeBytesMin), input, streams, (bytes) => {
        // Blocks from this node need no stream, whose end would stop the call.
        context.signal.throwIfAborted();
        context.onBytes(bytes);
      }),
    ),

  download: async (input: WrittenTree & HubDownload, context: CallContext) =>
    (await import("../trees/hub-download.ts")).downloadFromHub(createTree(input), input, context),
  checkOut: (input: Pull & CheckOut, context: CallContext) =>
    pull(input, context, (streams) => checkOutTree(createTree(input), input, streams, context)),

  hashResults,
  hasUnreadableResults,
  forgetSuperseded,
  compareResults,
  listMissingResults,
  findResult,
  readResult,
  verifyResults,

  repairResults: (input: Repair & Network & { readonly source: Grant }, { signal }: CallContext) => {
    const stream = dial(input.source, input, signal);
    return repairResults(stream, input).finally(() => stream.close());
  },

  copy: (input: Copy & Network & { readonly source: Grant }, { signal, onBytes }: CallContext) => {
    const stream = dial(input.source, input, signal);
    return copyResults(stream, input, onBytes).finally(() => stream.close());
  },

  copyJobFolder: async (input: FolderOrder, { signal, onBytes }: CallContext) => {
    const size = Promise.withResolvers<number>();
    folderSizes.set(input.name, size.promise);
    using stack = new DisposableStack();
    stack.defer(() => (size.resolve(0), void folderSizes.delete(input.name)));
    const parts = input.parts.map(({ source, ...part }) => ({
      ...part,
      stream: stack.adopt(dial(source, input, signal), (stream) => stream.close()),
    }));
    const progress = { onSize: size.resolve, onBytes };
    return await copyJobFolder(createTree(input), parts, input, progress, ({ job, attempt, node }) => {
      const source = input.inputs.get(resultsKey(job, attempt, node));
      return source ? stack.adopt(dial(source, input, signal), (stream) => stream.close()) : null;
    });
  },

  /** The size of the folder that the call before it copies into this tree, once that is listed. */
  measureJobFolder: (name: string): Promise<number> => folderSizes.get(name) ?? Promise.resolve(0),

  measure: (input: Network & { readonly source: Grant }, { signal }: CallContext) => {
    const stream = dial(input.source, input, signal);
    return measureResults(stream).finally(() => stream.close());
  },

  /** These three block their process. False if the folder is there and has no known damage. */
  beginUnpack: async (input: Unpack & { readonly store: string }, { onBytes }: CallContext) =>
    (endUnpack = await beginUnpack(input.store, input, onBytes)) !== null,

  endUnpack: (): Promise<void> =>
    endUnpack?.() ?? Promise.reject(new Interrupted("the unpack process has ended")),

  verifyUnpacked: (input: Unpacked & { readonly store: string }, { signal }: CallContext) =>
    verifyUnpacked(input.store, input, signal),

  check: ({ store, name, verify }: TreeName & { readonly verify: boolean }, { signal }: CallContext) =>
    checkTree(store, name, verify, signal),

  remove: async ({ store, name }: TreeName): Promise<void> => {
    const steps = new StoredTree(store, name).removeInSteps();
    while (!steps.next().done) await shareThread();
  },

  root: ({ store, name }: TreeName) => new StoredTree(store, name).root(name),

  list: (input: TreeView & { readonly page: number }) => openFiles(input).list(input.page),

  listFolders: (input: TreeView) => openFiles(input).folders,

  read: (input: TreeView & { readonly path: string; readonly offset: number }) =>
    openFiles(input).read(storedPath(input.path), input.offset, PIECE_BYTES),
};

async function pull(
  input: Pull,
  { signal }: CallContext,
  work: (streams: readonly TransferStream[]) => Promise<void>,
): Promise<void> {
  const streams = input.sources.map((source) => dial(source, input, signal));
  arriving.add(input);
  await work(streams).finally(() => {
    arriving.delete(input);
    for (const stream of streams) stream.close();
  });
}

function createTree({ store, name, freeBytesMin }: WrittenTree): StoredTree {
  return new StoredTree(store, name, freeBytesMin).create();
}

function dial(source: Grant, network: Network, signal: AbortSignal): TransferStream {
  return new TransferStream(source, { ...network, signal, throttles: shareThrottles(network) });
}

function shareThrottles({ bytesPerSecond }: Network): Throttles | undefined {
  if (bytesPerSecond === undefined) return undefined;
  return (throttles ??= { sending: new Throttle(bytesPerSecond), receiving: new Throttle(bytesPerSecond) });
}

function openFiles({ store, name, writtenOnly }: TreeView): TreeFiles {
  if (lastRead?.id !== name || lastRead.writtenOnly !== writtenOnly)
    lastRead = new TreeFiles(store, name, writtenOnly);
  return lastRead;
}
