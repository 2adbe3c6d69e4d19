import { status } from "@grpc/grpc-js";
import type { ServerWritableStream } from "@grpc/grpc-js";
import { partOfSetup } from "../../../model/job/setup-command.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { HeldLogChunk } from "../../../proto/gen/gpumesh/v1/HeldLogChunk.ts";
import type { LogChunk } from "../../../proto/gen/gpumesh/v1/LogChunk.ts";
import type { ReadHeldLogRequest } from "../../../proto/gen/gpumesh/v1/ReadHeldLogRequest.ts";
import type { ReadLogRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadLogRequest.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import type { Peers } from "../../mesh/peers.ts";
import { CallError } from "../../mesh/call-error.ts";
import { abortedBy, writeAll } from "../../mesh/server-streams.ts";
import type { JobReader } from "./job-reader.ts";
import { readMaskedLog } from "./masked-output.ts";
import { relayFirst } from "./relay-first.ts";

/** Reads a log on this daemon's own disk. Throws a CallError if there is no such log. */
export type HeldLogs = (
  request: ReadHeldLogRequest,
  signal: AbortSignal,
) => AsyncIterable<HeldLogChunk, void>;

export interface LogSource {
  readonly self: string;
  readonly peers: Peers;
  readonly heldLogs: HeldLogs;
  readonly endedLogs: (job: Job, node: string, needsTimes: boolean) => HeldLogs;
}

/** The node has deleted the log, or lost it with its scratch disk. */
export class LogIsGone extends CallError {}

type LogCall = ServerWritableStream<ReadLogRequest__Output, LogChunk>;

/** Streams a log to the caller from the node that has it on its disk. */
export async function readLog(source: LogSource, reader: JobReader, call: LogCall): Promise<void> {
  const [{ request }, { job }] = [call, reader];
  refuseRemoved(job);
  const name = job.component?.label ?? request.jobId;
  const attempt =
    request.attempt === 0
      ? job.attempts?.at(-1)
      : job.attempts?.find((candidate) => candidate.number === request.attempt);
  if (attempt === undefined) {
    const which =
      request.attempt === 0 ? "has no attempt yet" : `has no attempt ${request.attempt} on record`;
    throw new CallError(status.FAILED_PRECONDITION, `job ${name} ${which}; its state is ${job.state}`);
  }
  const part =
    attempt.parts?.find((candidate) => candidate.commands?.includes(request.command)) ??
    attempt.parts?.[partOfSetup(request.command) ?? -1];
  if (part?.node === undefined) {
    const commands = attempt.parts?.flatMap((candidate) => candidate.commands ?? []) ?? [];
    const known = commands.length === 0 ? "it started none" : `it has ${commands.slice(0, 20).join(", ")}`;
    throw new CallError(
      status.NOT_FOUND,
      `attempt ${attempt.number} of job ${name} has no command ${request.command}; ${known}`,
    );
  }
  const held: ReadHeldLogRequest = {
    jobId: request.jobId,
    attempt: attempt.number ?? 0,
    command: request.command,
    stream: request.stream === "STDERR" ? "stderr" : "stdout",
    offset: request.offset,
    sinceMs: request.sinceMs,
    timestamps: request.timestamps || request.timesIfHeld,
    follow: request.follow,
    isOver: Number(job.endedAtMs ?? 0) > 0,
  };
  const { node } = part;
  const signal = abortedBy(call);
  const fromAnyHolder = source.endedLogs(job, node, request.timestamps);
  const hasEnded = Boolean(attempt.outcome);
  async function* read(asked: ReadHeldLogRequest): AsyncGenerator<HeldLogChunk, void> {
    if (node === source.self) {
      try {
        return yield* source.heldLogs(asked, signal);
      } catch (error) {
        if (!hasEnded || !(error instanceof LogIsGone)) throw error;
        return yield* fromAnyHolder(asked, signal);
      }
    }
    if (hasEnded || (!request.follow && job.pause?.nodes?.includes(node)))
      return yield* fromAnyHolder(asked, signal);
    const line = source.peers.connection(node);
    if (line === null)
      throw new CallError(status.UNAVAILABLE, `this daemon does not know the address of node ${node}`);
    yield* relayFirst<HeldLogChunk>([() => line.peer.readHeldLog(asked)], signal);
  }
  await writeAll(readMaskedLog(await reader.mask(), held, read), call);
}

/** Throws a CallError if the files of the job were removed. */
export function refuseRemoved({ id, component, state, removedAtMs = 0, removedBy }: Job): void {
  if (removedAtMs === 0) return;
  const what = `the output and files of job ${component?.label ?? Number(id)} were removed at ${formatInstant(Number(removedAtMs))} by ${removedBy}`;
  throw new CallError(status.FAILED_PRECONDITION, `${what}; its final state (${state}) is still on record`);
}
