import { status, type ClientReadableStream, type ServerWritableStream } from "@grpc/grpc-js";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import type { ListJobFilesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobFilesRequest.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import type { PeerClient } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { TransferGrant } from "../../../proto/gen/gpumesh/v1/TransferGrant.ts";
import { startsEmpty } from "../../../model/job/code-folder.ts";
import { jobId as toJobId, nodeId } from "../../../model/ids.ts";
import { parseJobSpec } from "../../../model/schemas.ts";
import { peerKey } from "../../mesh/tls/channels.ts";
import { resultSources } from "../../mesh/members/preferred.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { abortedBy, waitForDrain, writeAll } from "../../mesh/server-streams.ts";
import type { HeldLogChunk } from "../../../proto/gen/gpumesh/v1/HeldLogChunk.ts";
import type { JobReader } from "./job-reader.ts";
import { refuseRemoved, type LogSource } from "./read-log.ts";
import { listCheckpoint, relayFromHolder } from "./checkpoint-files.ts";
import { locateFiles, type Neighbours } from "./locate-files.ts";
import { relayFirst, sourceAt, type Source } from "./relay-first.ts";
import { logFileName } from "../../../model/job/log-name.ts";
import { describeLostFiles, type ResultPart } from "../../../model/job/results.ts";

/** Lists the files of an attempt over all its nodes. A node that does not answer is named. */
export async function listJobFiles(
  neighbours: Neighbours,
  { job, writtenOnly }: JobReader,
  call: ServerWritableStream<ListJobFilesRequest__Output, JobFiles>,
): Promise<void> {
  refuseRemoved(job);
  const signal = abortedBy(call);
  if (call.request.checkpoint && !job.array)
    return writeAll(listCheckpoint(neighbours, { ...call.request, writtenOnly }, signal), call);
  const { number, nodes } = attemptOf(job, call.request);
  const request = { ...call.request, attempt: number, writtenOnly };
  const spec = parseJobSpec(job.specJson ?? "");
  const startedEmpty = spec.kind === "value" && startsEmpty(spec.value);
  const sidecars = (job.components ?? []).slice(1).map(({ id = 0, name = "" }) => ({ id, name }));
  const list = async (node: string): Promise<void> => {
    const origin = { node, attempt: number, startedEmpty, sidecars };
    try {
      let [hasMessages, loss] = [false, ""];
      const pages = relayOwnOrCopy<JobFiles>(neighbours, job, { attempt: number, node }, signal, {
        own: (peer) => peer.listHeldFiles(request),
        copy: (peer) => peer.listKeptFiles({ ...request, node }),
        onLoss: (lost) => (loss = lost),
      });
      for await (const page of pages) {
        hasMessages = true;
        if (!call.write({ ...page, ...origin })) await waitForDrain(call);
      }
      if (!hasMessages || loss !== "") call.write({ ...origin, files: [], fault: loss });
    } catch (error) {
      if (!call.cancelled) call.write({ ...origin, files: [], fault: callErrorOf(error).details });
    }
  };
  await Promise.all(nodes.map(list));
  call.end();
}

/** Streams one file from the node that has it, or from one that keeps a copy. */
export async function readJobFile(
  neighbours: Neighbours,
  reader: JobReader,
  call: ServerWritableStream<ReadJobFileRequest__Output, FilePiece>,
): Promise<void> {
  const { job, writtenOnly } = reader;
  refuseRemoved(job);
  const signal = abortedBy(call);
  const read = (offset: number): AsyncIterable<FilePiece, void> => {
    const asked = { ...call.request, offset, writtenOnly };
    if (asked.checkpoint !== "")
      return relayFromHolder<FilePiece>(neighbours, asked, signal, (peer, held) =>
        peer.readHeldCheckpoint(held),
      );
    const request = resolveAttempt(job, asked);
    return relayOwnOrCopy<FilePiece>(neighbours, job, request, signal, {
      own: (peer) => peer.readHeldFile(request),
      copy: (peer) => peer.readKeptFile(request),
      onRelayed: ({ data }) => {
        request.offset += data?.length ?? 0;
        request.withDigests = false;
      },
    });
  };
  await writeAll(reader.readFile(call.request, read), call);
}

/** Has that node let the caller read the files from its transfer process. */
export async function grantJobFiles(
  neighbours: Neighbours,
  reader: JobReader,
  call: ServerWritableStream<ReadJobFileRequest__Output, TransferGrant>,
): Promise<void> {
  const { job, writtenOnly } = reader;
  refuseRemoved(job);
  const [publicKey, signal] = [peerKey(call), abortedBy(call)];
  if (!(await reader.mask()).isEmpty)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${call.request.jobId} has secrets, which a transfer does not mask; read its files with ReadJobFile`,
    );
  if (call.request.checkpoint !== "") {
    const grants = relayFromHolder<TransferGrant>(
      neighbours,
      { ...call.request, writtenOnly },
      signal,
      (peer, checkpoint) => peer.grantFiles({ checkpoint, publicKey }),
    );
    return writeAll(grants, call);
  }
  const { jobId, attempt, node } = resolveAttempt(job, call.request);
  const ask = (peer: PeerClient) => peer.grantFiles({ jobId, attempt, node, publicKey, writtenOnly });
  await writeAll(
    relayOwnOrCopy<TransferGrant>(neighbours, job, { attempt, node }, signal, { own: ask, copy: ask }),
    call,
  );
}

/** The request with the number of its attempt. Throws unless that has run on the node. */
function resolveAttempt(job: Job, request: ReadJobFileRequest__Output): ReadJobFileRequest__Output {
  const { number, nodes } = attemptOf(job, request);
  if (nodes.includes(request.node)) return { ...request, attempt: number };
  const where = `attempt ${number} of job ${request.jobId} did not run on node ${request.node}`;
  throw new CallError(status.NOT_FOUND, `${where}: it ran on ${nodes.join(", ")}`);
}

/** Streams logs of ended attempts from the node that wrote them, or from one that keeps a copy. */
export function endedLogs(neighbours: Neighbours): LogSource["endedLogs"] {
  return (job, node, needsTimes) => (request, signal) => {
    const { attempt = 0, command = "", stream = "" } = request;
    const { parts = [] } = job.attempts?.find(({ number }) => number === attempt) ?? {};
    const gang = { nodes: parts.length, tasks: parts.flatMap(({ commands = [] }) => commands).length };
    const spec = parseJobSpec(job.specJson ?? "");
    const fileName =
      spec.kind === "value" ? logFileName(spec.value.toolkit, gang, { node, command, stream }) : "";
    return relayOwnOrCopy<HeldLogChunk>(neighbours, job, { attempt, node }, signal, {
      own: (peer) => peer.readHeldLog(request),
      copy: (peer) => peer.readHeldLog({ ...request, copyOf: node, fileName }),
      isLog: true,
      needsTimes,
    });
  };
}

/**
 * Asks the node that wrote the files, and then the nodes that may have copies. These are only looked up if needed.
 * `onLoss` gets the words for the files that the copy lacks.
 */
function relayOwnOrCopy<Reply>(
  neighbours: Neighbours,
  { id, specJson }: Job,
  { attempt, node }: { readonly attempt: number; readonly node: string },
  signal: AbortSignal,
  ask: NoInfer<
    Readonly<Record<"own" | "copy", (peer: PeerClient) => ClientReadableStream<Reply>>> & {
      readonly onLoss?: (loss: string) => void;
      readonly onRelayed?: (message: Reply) => void;
      readonly isLog?: true;
      /** Only the holders of logs have these, so they are asked before those of results. */
      readonly needsTimes?: boolean;
    }
  >,
): AsyncGenerator<Reply, void> {
  async function* sources(): AsyncGenerator<Source<Reply>, void> {
    yield sourceAt(neighbours.peers, node, ask.own);
    const job = toJobId(Number(id));
    const locations = await locateFiles(neighbours, job);
    const { parts = [] } = locations.copied ?? {};
    const copied = parts.find((part) => part.node === node && part.attempt === attempt);
    const spec = parseJobSpec(specJson ?? "");
    const isKept = spec.kind === "value" && (spec.value.outputs?.keep ?? 1) > 1;
    const part: ResultPart = copied ?? { job, attempt, node: nodeId(node), holders: [] };
    const loss = describeLostFiles(part);
    ask.onLoss?.(loss);
    const holders = isKept ? resultSources(neighbours.directory, part) : part.holders;
    const logs = (ask.isLog && locations.logs?.[node]) ?? [];
    // The node itself comes last. It has a copy only if its disk was wiped.
    const all = ask.needsTimes ? [...logs, ...holders] : [...holders, ...logs];
    const names = new Set([...all, part.lost?.logsOn ?? node].filter((name) => name !== node));
    for (const name of [...names, node]) yield sourceAt(neighbours.peers, name, ask.copy);
    if (loss !== "") throw new CallError(status.NOT_FOUND, loss);
  }
  return relayFirst(sources(), signal, ask.onRelayed);
}

function attemptOf(
  job: Job,
  { jobId, attempt: wanted }: { readonly jobId: number; readonly attempt: number },
): { readonly number: number; readonly nodes: readonly string[] } {
  const attempts = job.attempts ?? [];
  const found = wanted === 0 ? attempts.at(-1) : attempts.find(({ number }) => number === wanted);
  if (job.array) {
    const example = `${jobId}_${Number.parseInt(job.array.indexes ?? "", 10)}`;
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${jobId} is an array: specify one task, e.g. ${example}`,
    );
  }
  if (found?.number === undefined) {
    const which = wanted === 0 ? "has no attempt yet" : `has no attempt ${wanted} on record`;
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${job.component?.label ?? jobId} ${which}; its state is ${job.state}`,
    );
  }
  return { number: found.number, nodes: found.parts?.flatMap(({ node }) => node ?? []) ?? [] };
}
