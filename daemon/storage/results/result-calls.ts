import { status, type sendUnaryData, type ServerWritableStream } from "@grpc/grpc-js";
import type { HeldCheckpointRequest__Output } from "../../../proto/gen/gpumesh/v1/HeldCheckpointRequest.ts";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { savedStep, type SavedStep } from "../../../scheduler/model/job/saved-step.ts";
import type { JobFilesService } from "../../agent/output/job-files-service.ts";
import { inMessages } from "../../agent/output/job-files.ts";
import type { ApiContext } from "../../api/api-context.ts";
import { CallError, callErrorOf } from "../../api/call-error.ts";
import { locateOnLeader } from "../../api/jobs/locate-files.ts";
import { roomIn } from "../../api/jobs/read-log.ts";
import { peerIdentity } from "../../mesh/channels.ts";
import type { Checkpoints } from "../checkpoints/checkpoints.ts";
import { packFolder } from "./archive.ts";
import type { KeptResults, PartOfJob } from "./kept-results.ts";
import { sendPart, spaceNeeded } from "./send-results.ts";

export type ResultCall = "KeepResults" | "ListKeptFiles" | "ReadKeptFile";

/** The calls between daemons about copies of what jobs have written. */
export function resultCalls(results: KeptResults): Pick<PeerHandlers, ResultCall> {
  return {
    KeepResults: (call, callback) => {
      const gone = new AbortController();
      call.on("cancelled", () => gone.abort());
      answer(call, callback, () => results.take(call, gone.signal).then(() => ({})));
    },
    ListKeptFiles: (call) =>
      stream(call, async function* () {
        const files = await results.list(call.request);
        if (files === null) throw noCopy();
        yield* inMessages(files);
      }),
    ReadKeptFile: (call) =>
      stream(call, () => results.read(call.request, call.request.path, call.request.offset)),
  };
}

interface HolderOptions {
  readonly self: string;
  readonly context: ApiContext;
  readonly checkpoints: Checkpoints;
  readonly jobFiles: JobFilesService;
  readonly contents: { readonly results: KeptResults };
}

/** The calls that find a job's files and hand them on, whether this node has written them or has a copy. */
export function holderCalls({ self, context, jobFiles, contents, checkpoints }: HolderOptions) {
  const held = async (part: PartOfJob) => {
    const own = part.node === self ? jobFiles.written(part.jobId, part.attempt) : null;
    const written = own ?? (await contents.results.written(part));
    if (written === null) throw noCopy();
    return written;
  };
  const pin = ({ jobId, tree, checkpointJson }: HeldCheckpointRequest__Output): SavedStep => {
    const step =
      checkpoints.downloads.pinned(jobId, tree) ??
      (checkpointJson && savedStep.parse(JSON.parse(checkpointJson)));
    if (step === "")
      throw new Error("the job has replaced this checkpoint: fetch the new one into another folder");
    checkpoints.downloads.pin(jobId, tree, step);
    return step;
  };
  return {
    ListHeldCheckpoint: (call) =>
      stream(call, async function* () {
        yield* inMessages(await checkpoints.list(pin(call.request)));
      }),
    ReadHeldCheckpoint: (call) =>
      stream(call, async function* () {
        const { request } = call;
        for await (const piece of checkpoints.read(pin(request), request.path, request.offset)) {
          pin(request);
          yield piece;
        }
      }),
    LocateFiles: (call, callback) =>
      answer(call, callback, () => locateOnLeader(context, call.request.jobId)),
    ReadResults: (call) =>
      stream(call, async function* () {
        const { folders, user } = await held(call.request);
        const folder = folders.find(({ name }) => name === call.request.name);
        if (folder === undefined) throw noCopy();
        for await (const data of packFolder(folder, user)) yield { data };
      }),
    CopyResults: (call, callback) =>
      answer(call, callback, async () => {
        const { jobId: job, attempt, node, to, maxBytes, logsOnly } = call.request;
        const made = { ...(await held(call.request)), job, attempt, onBytes: () => undefined };
        if (to === self) return {};
        const folders = made.folders.filter(({ name }) => !logsOnly || name === "logs");
        const freeBytesMin = maxBytes === 0 ? 0 : await spaceNeeded(made, maxBytes);
        await sendPart(context.peers.line(to), node, { ...made, folders }, freeBytesMin);
        return {};
      }),
  } satisfies Partial<PeerHandlers>;
}

type Call = Parameters<typeof peerIdentity>[0];

function answer<Reply>(call: Call, callback: sendUnaryData<Reply>, work: () => Promise<Reply>): void {
  forDaemons(call, work).then(
    (reply) => callback(null, reply),
    (error: unknown) => callback(failed(error)),
  );
}

function stream<Request, Reply>(
  call: ServerWritableStream<Request, Reply>,
  replies: () => AsyncIterable<Reply>,
): void {
  forDaemons(call, async () => {
    for await (const reply of replies()) {
      if (call.cancelled) return;
      if (!call.write(reply)) await roomIn(call);
    }
    call.end();
  }).catch((error: unknown) => call.emit("error", failed(error)));
}

async function forDaemons<Result>(call: Call, work: () => Promise<Result>): Promise<Result> {
  if (peerIdentity(call)?.role === "daemon") return work();
  throw new CallError(status.PERMISSION_DENIED, "only daemons of this mesh may make this call");
}

function noCopy(): CallError {
  return new CallError(status.NOT_FOUND, "this node has no copy");
}

function failed(error: unknown): CallError {
  if (error instanceof CallError || !(error instanceof Error)) return callErrorOf(error);
  return new CallError(status.FAILED_PRECONDITION, error.message);
}
