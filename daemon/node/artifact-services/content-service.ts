import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { status } from "@grpc/grpc-js";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import type { LookForFolderReply } from "../../../proto/gen/gpumesh/v1/LookForFolderReply.ts";
import type { LookForFolderRequest } from "../../../proto/gen/gpumesh/v1/LookForFolderRequest.ts";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { callUnary } from "../../../proto/unary.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { given } from "../../../model/defined.ts";
import { formatAccount } from "../../../model/users/account.ts";
import { isConfined, type Principal } from "../../../model/users/principal.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { TREE_FILES_MAX } from "../../../transfer/manifest.ts";
import { hasReceipt, Receipts, receiptsFolder } from "../../artifacts/receipts.ts";
import { makeSecondCopy } from "../../artifacts/second-copy.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { findUser, userOfJob } from "../../executor/run-as.ts";
import { abortedBy, waitForDrain } from "../../mesh/server-streams.ts";
import { peerKey, peerIdentity } from "../../mesh/tls/channels.ts";
import type { Peers } from "../../mesh/peers.ts";
import { WrongContent } from "../../artifacts/blobs/blob-store.ts";
import { digestsIn } from "../../artifacts/blobs/content-store.ts";
import type { NodeStorage } from "./open-storage.ts";
import { mayStartIn } from "../../executor/may-enter.ts";
import { unary } from "../../mesh/peer-handlers.ts";
import { isDiskFull } from "../../artifacts/streams/transfers.ts";

/** A node that takes longer counts as one without the folder. */
const LOOK_MS_MAX = 5_000;
const LACKING_NAMED_MAX = 8;
const NODES_ASKED_MAX = 64;

/** The users' calls about uploaded code. Any daemon carries them out. */
export function contentCalls(
  { blobStore, transfers, receiptsRoot, mesh }: NodeStorage,
  peers: Peers,
  authenticate: (call: Parameters<ApiHandlers["FindFolder" | "PutTree" | "PutContent"]>[0]) => Principal,
): Pick<ApiHandlers, "PutContent" | "PutTree" | "FindFolder"> {
  return {
    PutTree: (call) => {
      answer(call, async () => {
        const owner = call.request.isPrivate ? peerIdentity(call)?.name : undefined;
        const sender = {
          publicKey: peerKey(call),
          root: { owner, isCode: call.request.isCode || undefined },
          receipts: receiptsFolder(receiptsRoot, authenticate(call)),
        };
        const { bavail, bsize } = await statfs(dirname(transfers.store));
        const limits = { filesMax: TREE_FILES_MAX, freeBytes: bavail * bsize };
        const { id, bytes } = await transfers.receive(
          sender,
          (grant) => call.write({ grant, blake3: true, zstd: true, ...limits }),
          abortedBy(call),
        );
        const copied = makeSecondCopy(mesh, id, "peer.keepTree", { id, bytes, from: [mesh.self] });
        const nodes = await transfers.watchSending(id, copied, (replicatedBytes) =>
          call.write({ replicatedBytes }),
        );
        call.write({ stored: { id, bytes, nodes } });
        call.end();
      });
    },
    PutContent: (call) => {
      answer(call, async () => {
        const receipts = new Receipts(receiptsFolder(receiptsRoot, authenticate(call)));
        for await (const message of blobStore.take(call.iterator({ destroyOnReturn: false }), receipts))
          call.write(message);
        call.end();
      });
    },
    FindFolder: (call, callback) => {
      const { path, runAs, nodes } = call.request;
      if (nodes.length > NODES_ASKED_MAX) {
        const limit = `${nodes.length} nodes: ask at most ${NODES_ASKED_MAX}`;
        callback(new CallError(status.INVALID_ARGUMENT, limit));
        return;
      }
      const caller = authenticate(call);
      const confined = isConfined(caller);
      const account = given(caller.account, formatAccount) ?? "";
      const request = { path, runAs: runAs || account, confined };
      void Promise.all(nodes.map((name) => lookOn(peers, name, request))).then((answers) => {
        const silent = nodes.filter((_, nth) => call.request.listsSilent && answers[nth] === undefined);
        const lacking = nodes.filter((name, nth) => !answers[nth]?.found && !silent.includes(name));
        const writer = answers.find((reply) => reply?.found)?.account ?? null;
        callback(null, { lacking: lacking.slice(0, LACKING_NAMED_MAX), silent, account: writer });
      });
    },
  };
}

/** The same between daemons. `runAs` is the user whom this node gives to jobs that name none. */
export function contentPeerCalls(
  { blobStore, transfers, receiptsRoot, logCopies, logShipper }: NodeStorage,
  runAs: string | undefined,
): Pick<
  PeerHandlers,
  "ReadContent" | "KeepContent" | "HasContent" | "LookForFolder" | "AppendLogs" | "CopyLogs"
> {
  return {
    ReadContent: (call) => {
      answer(call, async () => {
        const { id, digests } = call.request;
        for await (const data of blobStore.read(id, digestsIn(digests), abortedBy(call))) {
          if (!call.write({ data })) await waitForDrain(call);
          if (call.cancelled) return;
        }
        call.end();
      });
    },
    KeepContent: (call, callback) => {
      const gone = new AbortController();
      call.on("cancelled", () => gone.abort());
      const { id, from } = call.request;
      blobStore.keep(id, from, gone.signal).then(
        () => callback(null, {}),
        (error: unknown) => callback(faultOf(error)),
      );
    },
    HasContent: unary(async ({ request: { id, workspace, user } }) => ({
      found:
        workspace === "" && user === ""
          ? (await blobStore.has(id)) || (await transfers.hasRoot(id))
          : hasReceipt(receiptsRoot, workspace, user, id),
    })),
    AppendLogs: unary(async ({ request }) => ({
      sizes: await logCopies.append(request.origin, request.ranges),
    })),
    CopyLogs: unary(({ request }) => logShipper.copy(request.origin, request.to).then(() => ({}))),
    LookForFolder: unary(async ({ request: { path, runAs: named, confined } }) => {
      const user = userOfJob({ ...(named !== "" && { runAs: named }), confined }, runAs);
      const account = findUser(user ?? String(process.getuid?.())) ?? null;
      return { found: await mayStartIn(path, user), account };
    }),
  };
}

/** Undefined if the node does not answer. */
function lookOn(
  peers: Peers,
  name: string,
  request: LookForFolderRequest,
): Promise<LookForFolderReply | undefined> {
  const line = peers.connection(name);
  if (line === null) return Promise.resolve(undefined);
  return callUnary(line.peer, "lookForFolder", request, { timeoutMs: LOOK_MS_MAX }).catch(() => undefined);
}

function answer(call: { emit(event: "error", error: CallError): boolean }, work: () => Promise<void>): void {
  work().catch((error: unknown) => call.emit("error", faultOf(error)));
}

function faultOf(error: unknown): CallError {
  if (error instanceof WrongContent) return new CallError(status.FAILED_PRECONDITION, error.message);
  if (error instanceof Interrupted) return new CallError(status.UNAVAILABLE, error.message);
  const isFull = hasErrorCode(error, "ENOSPC");
  return isFull || isDiskFull(error)
    ? new CallError(
        status.RESOURCE_EXHAUSTED,
        "the disk of this node is full, out of inodes, or over its quota; space that is kept for running jobs does not count as free",
      )
    : callErrorOf(error);
}
