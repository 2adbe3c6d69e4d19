import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { status, type ServerWritableStream } from "@grpc/grpc-js";
import type { HeldCheckpointRequest__Output } from "../../../proto/gen/gpumesh/v1/HeldCheckpointRequest.ts";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { JobId } from "../../../model/ids.ts";
import { checkpointRecord, type CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { resultsKey } from "../../../model/job/results.ts";
import type { JobFilesService } from "../../agent/output/job-files-service.ts";
import { freshStore, type ApiContext } from "../../api/api-context.ts";
import { reportHoldings } from "../../artifacts/audit.ts";
import { isShown } from "../../artifacts/results/find-files.ts";
import type { WrittenFolder } from "../../artifacts/results/made-results.ts";
import { CallError } from "../../mesh/call-error.ts";
import { getMaskedValues } from "../../api/jobs/job-reader.ts";
import { locateOnLeader } from "../../api/jobs/locate-files.ts";
import { files as fileSystems } from "../../guarded-fs/files.ts";
import type { MeshAccess } from "../../mesh/leader-client.ts";
import { abortedBy, writeAll } from "../../mesh/server-streams.ts";
import { peerKey, peerIdentity } from "../../mesh/tls/channels.ts";
import type { Checkpoints } from "../../checkpoints/checkpoints.ts";
import { unary, storageCallError } from "../../mesh/peer-handlers.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import type { KeptResults, PartOfJob } from "../../artifacts/results/kept-results.ts";
import { DISK_RESERVE_BYTES, measureResults, sendPart } from "../../artifacts/results/send-results.ts";
import { hasRebootMark } from "../../artifacts/results/reboot-mark.ts";
import type { Manifests } from "../../artifacts/results/manifests.ts";
import { HeldResults } from "./held-results.ts";
import type { NodeStorage } from "./open-storage.ts";
import { jobFolderCall } from "./job-folder-call.ts";

/** The leader hears of an attempt's end before its folder is cleaned up. */
const CLEAN_UP_MS_MAX = 30_000;

interface HolderOptions extends MeshAccess {
  readonly collector: { collectSuperseded(only: string): Promise<void> };
  readonly context: ApiContext;
  readonly checkpoints: Checkpoints;
  readonly transfers: Transfers;
  readonly jobFiles: JobFilesService;
  readonly results: KeptResults;
  readonly manifests: Manifests;
  readonly mesh: NodeStorage["mesh"];
}

/** The calls that find a job's files and hand them on, whether this node has written them or has a copy. */
export function holderCalls(options: HolderOptions) {
  const { self, context, jobFiles, results, manifests, checkpoints, transfers, collector } = options;
  const heldResults = new HeldResults(options, jobFiles);
  const held = async (part: PartOfJob) => {
    const written = await heldResults.find(part);
    if (written === null) throw noCopy();
    return written;
  };
  const pin = ({ jobId, tree, checkpointJson }: HeldCheckpointRequest__Output): CheckpointRecord => {
    const step =
      checkpoints.downloads.pinned(jobId, tree) ??
      (checkpointJson && checkpointRecord.parse(JSON.parse(checkpointJson)));
    if (step === "")
      throw new Error("the job has replaced this checkpoint: fetch the new checkpoint into another folder");
    checkpoints.downloads.pin(jobId, tree, step);
    return step;
  };
  return {
    ListHeldFiles: (call) =>
      stream(call, async function* () {
        const part = { ...call.request, node: self };
        for await (const page of jobFiles.list(part, abortedBy(call)))
          yield page.files ? await heldResults.compare(part, page.files) : page;
        yield* heldResults.listMissing(part);
      }),
    ListKeptFiles: (call) =>
      stream(call, async function* () {
        const pages = await results.list(call.request);
        if (pages === null) throw noCopy();
        if (results.mayBeTruncated(call.request)) yield { mayBeTruncated: true };
        for await (const files of pages) yield await heldResults.compare(call.request, files.filter(isShown));
        yield* heldResults.listMissing(call.request);
      }),
    ReadHeldFile: (call) => {
      const request = { ...call.request, node: self };
      stream(call, () => heldResults.read(request, () => jobFiles.read(request, abortedBy(call))));
    },
    ReadKeptFile: (call) => {
      const { request } = call;
      stream(call, () => heldResults.read(request, () => results.read(request)));
    },
    ListHeldCheckpoint: (call) =>
      stream(call, async function* () {
        for await (const files of checkpoints.list(pin(call.request), call.request.writtenOnly))
          yield { files };
      }),
    ReadHeldCheckpoint: (call) =>
      stream(call, async function* () {
        const { request } = call;
        for await (const piece of checkpoints.read(pin(request), request)) {
          pin(request);
          yield piece;
        }
      }),
    ...jobFolderCall({ ...options, heldResults }),
    LocateFiles: unary((call) => locateOnLeader(context, call.request.jobId)),
    GetMaskedValues: unary(async ({ request }) => {
      const view = (await freshStore(context)).view();
      const [owner, reader] = [request.jobId, request.readerJobId].map(
        (id) => view.job(id as JobId)?.submittedBy,
      );
      return reader !== undefined && reader === owner
        ? { isOwn: true }
        : getMaskedValues(context, request.jobId);
    }),
    GrantFiles: (call) =>
      stream(call, async function* () {
        const { checkpoint, names, publicKey, unchecked, writtenOnly } = call.request;
        const key = publicKey.length > 0 ? publicKey : peerKey(call);
        if (checkpoint !== null) {
          const step = pin(checkpoint);
          const { jobId, tree } = checkpoint;
          const onBytes = (): void => checkpoints.downloads.pin(jobId, tree, step);
          yield await transfers.grantTreeFiles(tree, key, onBytes, checkpoint.writtenOnly);
          return;
        }
        const written = await held(call.request);
        const folders = written.folders.filter(({ name }) => names.length === 0 || names.includes(name));
        if (folders.length < names.length) throw noCopy();
        refuseWithoutMark(written.folders, names);
        // Throws for a file system that hangs, which would hold up the transfer process.
        for (const { path } of folders) await fileSystems.look(path);
        yield await transfers.grantResults({ ...written, folders, unchecked, writtenOnly }, key);
      }),
    FetchResults: (call) =>
      stream(call, async function* () {
        const { request } = call;
        const progress = { signal: abortedBy(call), onBytes: (bytes: number) => void call.write({ bytes }) };
        const from = peerIdentity(call)?.name ?? "";
        const id = resultsKey(request.jobId, request.attempt, request.node);
        const manifest = manifests.path(id);
        const { unchecked, skipsUnreadable } = request;
        await results.fetch(request, (copy) =>
          transfers.copy(from, request, { ...copy, manifest, unchecked, skipsUnreadable }, progress),
        );
        const copied = await results.written(request);
        // The source may have had no digests yet.
        if (copied !== null) manifests.complete(id, copied);
        if (request.isRecorded) await reportHoldings(options, { found: [id] });
        yield { bytes: 0 };
      }),
    CopyResults: unary(async (call) => {
      const {
        jobId: job,
        attempt,
        node,
        to,
        maxBytes,
        unchecked,
        skipsUnreadable,
        isBackground,
      } = call.request;
      const [id, until] = [resultsKey(job, attempt, node), performance.now() + CLEAN_UP_MS_MAX];
      if (node === self)
        for (; jobFiles.isOpen(job, attempt); await sleep(100))
          if (performance.now() > until)
            throw new CallError(status.UNAVAILABLE, "the attempt is being cleaned up");
      await collector.collectSuperseded(id);
      const made = { ...(await held(call.request)), job, attempt, unchecked, onBytes: () => undefined };
      if (to === self) return {};
      const { folders } = made;
      const { bytes, count } = await measureResults(made, maxBytes || Infinity);
      if (isBackground && count === 0 && !made.isCopy) return { isEmpty: true };
      const freeBytesMin = maxBytes === 0 || isBackground ? 0 : bytes + DISK_RESERVE_BYTES;
      const coverageJson = await results.coverage.forCopy(id, folders);
      const hasUnreadable = skipsUnreadable && (await heldResults.hasUnreadable(call.request));
      const sent = {
        ...made,
        folders,
        coverageJson,
        skipsUnreadable: hasUnreadable,
        ...(isBackground && { backgroundBytes: bytes }),
      };
      await sendPart(context.peers.connection(to), node, sent, freeBytesMin);
      return { bytes, hasUnreadable };
    }),
  } satisfies Partial<PeerHandlers>;
}

export function stream<Request, Reply>(
  call: ServerWritableStream<Request, Reply>,
  replies: () => AsyncIterable<Reply>,
): void {
  Promise.try(() => writeAll(replies(), call)).catch((error: unknown) =>
    call.emit("error", storageCallError(error)),
  );
}

/** A job that takes only the working directory, as its inputs, would not learn that the files may be truncated. */
function refuseWithoutMark(folders: readonly WrittenFolder[], names: readonly string[]): void {
  if (!names.includes("code") || names.includes("usage")) return;
  const usage = folders.find(({ name }) => name === "usage");
  if (usage !== undefined && hasRebootMark(dirname(usage.path)))
    throw new CallError(
      status.FAILED_PRECONDITION,
      "they may be truncated, because their node rebooted before it had synced them",
    );
}

function noCopy(): CallError {
  return new CallError(status.NOT_FOUND, "this node has no copy");
}
