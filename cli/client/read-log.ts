import type { Job__Output as Job } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { LogChunk__Output as LogChunk } from "../../proto/gen/gpumesh/v1/LogChunk.ts";
import { ApiError } from "./api-error.ts";
import { BrokenCall, isTransportLoss } from "./broken-call.ts";
import type { LogPiece, LogStreamName } from "./log-piece.ts";
import { retryDelayMs, pause } from "./pause.ts";
import { tailStart } from "./tail-start.ts";
import { hasEnded } from "./has-ended.ts";

/** One stream of one command of one attempt. */
export interface LogTarget {
  readonly attempt: number;
  readonly command: string;
  readonly stream: LogStreamName;
  /** The node that holds it. */
  readonly node: string;
}

/** Where logs and the job's state come from. */
export interface LogSource {
  readonly retryForMs: number;
  /**
   * Chunks from an offset on, or from the first line after a time (Unix ms). Throws `BrokenCall` if the log may be opened
   * again.
   */
  open(target: LogTarget, offset: number, follow: boolean, sinceMs?: number): AsyncIterable<LogChunk>;
  /** The job now. Rejects with `MeshUnreachable` if no daemon of the mesh answers. */
  job(): Promise<Job>;
}

export interface ReadOptions {
  readonly follow: boolean;
  /** The attempt had ended before the reading began. */
  readonly over: boolean;
  readonly signal: AbortSignal;
  /** Begin with so many last lines; absent for all. */
  readonly tail?: number;
  readonly onTailCut?: () => void;
  /** Begin with the first line that was written after this time (Unix ms); absent for all. */
  readonly sinceMs?: number;
}

/** After this time without success, the log of an attempt that has ended counts as lost. */
const LOST_AFTER_MS = 10_000;

/**
 * Reads one log to its end: each byte once and in order, however often the stream breaks. If the node has dropped some
 * bytes, a line in their place says so. While the attempt runs, the reader waits for a node that does not answer. Once
 * the attempt has ended, or without `follow`, it gives up with a `lost` piece. Without `follow` it ends with the bytes
 * that exist now.
 */
export async function* readLog(
  source: LogSource,
  target: LogTarget,
  options: ReadOptions,
): AsyncGenerator<LogPiece, void> {
  let offset: number | null = (options.tail ?? options.sinceMs) === undefined ? 0 : null;
  let { over } = options;
  let failures = 0;
  let failingSince: number | null = null;
  for (;;) {
    let trouble: Trouble;
    let begin = offset ?? 0;
    try {
      begin = offset ??= await startOf(source, target, options);
      for await (const chunk of source.open(target, offset, options.follow)) {
        failures = 0;
        failingSince = null;
        if (chunk.afterGap) ({ offset } = chunk);
        const data = unseen(chunk, offset, target);
        if (data.length > 0) {
          const { attempt, command, stream } = target;
          const { writtenAtMs, afterGap } = chunk;
          const known = { ...(writtenAtMs > 0 && { writtenAtMs }), ...(afterGap && { afterGap }) };
          yield { kind: "data", attempt, command, stream, offset, data, ...known };
          offset += data.length;
        }
        if (chunk.mayBeTruncated)
          yield { kind: "lost", ...target, reason: "the copy may lack the last lines", fromCopy: true };
        if (chunk.end) return;
      }
      // The stream ended without an error, but did not say that the log is complete. A daemon that stops ends it like
      // this too. If the attempt was over before and no byte came, nothing more can come.
      if (!options.follow || (over && offset === begin)) return;
      trouble = { kind: "pending" };
    } catch (error) {
      trouble = troubleOf(error);
    }
    failingSince = trouble.kind === "pending" ? null : (failingSince ?? performance.now());
    const failingMs = failingSince === null ? 0 : performance.now() - failingSince;
    if (trouble.kind !== "pending" && givesUp(trouble, failingMs, over, options.follow, source.retryForMs)) {
      yield lost(target, trouble);
      return;
    }
    if (trouble.kind === "broken" && trouble.defect !== null && failingMs >= source.retryForMs)
      throw trouble.defect;
    over = isOver(await source.job(), target.attempt);
    await pause(retryDelayMs(failures++), options.signal);
  }
}

async function startOf(
  source: LogSource,
  target: LogTarget,
  { tail, onTailCut: onCut, sinceMs }: ReadOptions,
): Promise<number> {
  const open = (from: number) => source.open(target, from, false);
  const start = tail === undefined ? 0 : await tailStart(open, tail, { onCut });
  if (sinceMs !== undefined)
    for await (const { offset } of source.open(target, 0, false, sinceMs)) return Math.max(start, offset);
  return start;
}

/** Why a log has not been read to its end yet. */
type Trouble =
  | { readonly kind: "pending" }
  /** The node says that it holds no such log: not yet, or not any more. */
  | { readonly kind: "absent"; readonly reason: string }
  | {
      readonly kind: "broken";
      readonly reason: string;
      /** An internal error of a daemon, which does not go away by waiting for a node; else null. */
      readonly defect: ApiError | null;
    };

type Failing = Exclude<Trouble, { kind: "pending" }>;

function troubleOf(error: unknown): Failing {
  if (error instanceof BrokenCall) {
    const defect = error.code === "INTERNAL" && !isTransportLoss(error.message) ? error.toApiError() : null;
    return { kind: "broken", reason: error.fault.error, defect };
  }
  if (error instanceof ApiError && error.code === "NOT_FOUND")
    return { kind: "absent", reason: error.message };
  throw error;
}

function givesUp(
  trouble: Failing,
  failingMs: number,
  over: boolean,
  follow: boolean,
  retryForMs: number,
): boolean {
  switch (trouble.kind) {
    case "absent":
      return over || !follow;
    case "broken":
      if (over) return failingMs >= Math.min(LOST_AFTER_MS, retryForMs);
      return !follow && failingMs >= retryForMs;
  }
}

function lost(target: LogTarget, trouble: Failing): LogPiece {
  return { kind: "lost", ...target, reason: trouble.reason };
}

/** The bytes of a chunk from `offset` on. Throws for a chunk that begins later, because it would hide a gap. */
function unseen(chunk: LogChunk, offset: number, target: LogTarget): Uint8Array {
  if (chunk.offset > offset && chunk.data.length > 0) {
    const { command, stream, node } = target;
    throw new ApiError(
      "DATA_LOSS",
      `node ${node} sent ${stream} of ${command} from byte ${chunk.offset}, but byte ${offset} was expected; see that node's daemon log`,
    );
  }
  return chunk.data.subarray(Math.max(0, offset - chunk.offset));
}

/** True if the attempt can no longer write anything. */
export function isOver(job: Job, attempt: number): boolean {
  const record = job.attempts.find(({ number }) => number === attempt);
  return hasEnded(job) || record === undefined || record.outcome !== "";
}
