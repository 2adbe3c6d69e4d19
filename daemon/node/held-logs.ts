import { status } from "@grpc/grpc-js";
import type { HeldLogChunk } from "../../proto/gen/gpumesh/v1/HeldLogChunk.ts";
import type { ReadHeldLogRequest } from "../../proto/gen/gpumesh/v1/ReadHeldLogRequest.ts";
import { jobId } from "../../scheduler/model/ids.ts";
import type { Agent } from "../agent/agent.ts";
import { readHeldLog } from "../agent/output/held-log.ts";
import { LogIsGone } from "../api/jobs/read-log.ts";
import type { LogCopies } from "../artifacts/logs/log-copies.ts";
import { CallError } from "../mesh/call-error.ts";
import { FileSystemHangs } from "../guarded-fs/file-child.ts";
import type { BlobStore } from "../artifacts/chunks/blob-store.ts";

interface LogSources {
  readonly agent: Agent;
  readonly blobStore: BlobStore;
  readonly logCopies: LogCopies;
  readonly retention: { isGone(part: string, path: string): boolean };
}

/** Reads a log from this node's disk: that of a part which ran here, or a copy from another node. */
export async function* heldLog(
  { agent, retention, blobStore, logCopies }: LogSources,
  request: ReadHeldLogRequest,
  signal: AbortSignal,
): AsyncGenerator<HeldLogChunk, void> {
  const job = jobId(Number(request.jobId));
  const attempt = request.attempt ?? 0;
  const { command = "", copyOf = "", fileName = "" } = request;
  const part = copyOf === "" ? agent.part(job, attempt) : undefined;
  const name = `${job}.${attempt}`;
  const kept =
    copyOf === "" ? null : blobStore.results.log({ jobId: job, attempt, node: copyOf }, command, fileName);
  const isShipped = copyOf !== "" && kept === null;
  const copy = isShipped ? logCopies.log(copyOf, `${name}/${fileName}`) : kept;
  const mayBeTruncated = isShipped && !logCopies.isComplete(copyOf, name);
  const current = () => part?.log(command) ?? copy;
  const log = current();
  if (log === null) {
    const where = `attempt ${attempt} of job ${job}`;
    if (request.isOver === true) throw outputIsGone(where, "the node has no record of it");
    throw new CallError(status.NOT_FOUND, `this node has no log of ${command} of ${where}`);
  }
  if (part && retention.isGone(part.name, log.stdoutPath))
    throw outputIsGone(`attempt ${part.name}`, DELETED);
  let offset = Number(request.offset ?? 0);
  const stream = request.stream === "stderr" ? "stderr" : "stdout";
  const sinceMs = Number(request.sinceMs ?? 0);
  try {
    if (sinceMs > 0) offset = await agent.outputTimes.startSince(log, stream, sinceMs);
    const pieces = readHeldLog(current, {
      stream,
      offset,
      follow: request.follow ?? false,
      signal,
    });
    for await (const piece of pieces) {
      offset = piece.offset + piece.data.length;
      yield { ...piece, end: false };
    }
  } catch (error) {
    if (!(error instanceof FileSystemHangs)) throw error;
    throw new CallError(status.FAILED_PRECONDITION, `the log cannot be read: ${error.message}`);
  }
  yield { offset, data: Buffer.alloc(0), end: current()?.ended ?? true, mayBeTruncated };
}

const DELETED =
  "the node deleted it to free disk space (see --keep-output and --output-share in gpumeshd init --help)";

function outputIsGone(where: string, why: string): CallError {
  return new LogIsGone(status.FAILED_PRECONDITION, `the output of ${where} is gone: ${why}`);
}
