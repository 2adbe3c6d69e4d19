import { partOfSetup, setupCommand } from "../../model/job/setup-command.ts";
import type { Attempt__Output as Attempt } from "../../proto/gen/gpumesh/v1/Attempt.ts";
import type { Job__Output as Job } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { ReadLogRequest } from "../../proto/gen/gpumesh/v1/ReadLogRequest.ts";
import { defined } from "../../model/defined.ts";
import { ApiError } from "./api-error.ts";
import type { Connection } from "./connection.ts";
import { nameLog, type LogPiece, type LogStreamName } from "./log-piece.ts";
import { inOrder } from "./in-order.ts";
import { merge } from "./merge.ts";
import { isOver, readLog, type LogSource, type LogTarget } from "./read-log.ts";
import { hasEnded } from "./has-ended.ts";
import { watchJob } from "./watch-job.ts";

export interface LogsOptions {
  /** Continue until the job has ended, through all its attempts. Default: end with the output that exists now. */
  readonly follow?: boolean;
  /** Only this attempt. Default: the newest that started; with `follow` also all after it. */
  readonly attempt?: number;
  /** Only this component of the job. Default: all, but the main one with `commands`. */
  readonly component?: string;
  /** Only these commands, e.g. `["task-0"]`. Default: all of the attempt. */
  readonly commands?: readonly string[];
  /** Default: both. */
  readonly stream?: LogStreamName | "both";
  /** Begin with so many last lines of each log. With `follow`, later attempts come whole. Default: all. */
  readonly tail?: number;
  /** Called for each log whose last lines are cut at the front: they exceed 64 MiB together, and 1 KiB on average. */
  readonly onTailCut?: () => void;
  /** Begin with what was written after this time (Unix ms), or up to 1 s before it. With `tail`, the later start counts. */
  readonly sinceMs?: number;
  /** Gives each piece its `writtenAtMs`. */
  readonly timestamps?: boolean;
  /** Gives a command's stored stdout and stderr in the order in which it wrote them, to about 1 s. */
  readonly inOrder?: boolean;
  readonly signal?: AbortSignal;
}

/** The most logs that are read at the same time. The others follow as the first ones are complete. */
const LOGS_OPEN_MAX = 256;

type GetJob = (id: number) => Promise<Job>;

/** The job's logs as they come. See `Mesh.logs`. */
export async function* readJobLogs(
  connection: Connection,
  getJob: GetJob,
  jobId: number,
  options: LogsOptions,
): AsyncGenerator<LogPiece, void> {
  const gapped = new Set<string>();
  for await (const piece of readJob(connection, getJob, jobId, options)) {
    if (piece.kind === "data" && piece.afterGap) gapped.add(`${nameLog(piece)} (attempt ${piece.attempt})`);
    yield piece;
  }
  const [first, ...others] = gapped;
  if (first === undefined) return;
  const logs = others.length === 0 ? first : `${first}, and of ${others.length} more,`;
  throw new ApiError(
    "DATA_LOSS",
    `the output of job ${jobId} is incomplete: a part of ${logs} was dropped at the log limit. Write large output to a file. To read only the end: gpumesh job logs ${jobId} --tail 1000`,
  );
}

async function* readJob(
  connection: Connection,
  getJob: GetJob,
  jobId: number,
  options: LogsOptions,
): AsyncGenerator<LogPiece, void> {
  const outer = connection.signalWith(options.signal);
  const reading = { connection, getJob: () => getJob(jobId), options, outer, tail: options.tail };
  const states = options.follow === true ? watchJob(connection, jobId, outer) : [await getJob(jobId)];
  const read = attemptReader(reading, options.attempt);
  let whole: Job | undefined;
  for await (const found of states) {
    const job = singleJob(found);
    if (job.components.length > 0 || options.component !== undefined) whole = job;
    else if (options.follow !== true) return yield* readAttempt(reading, job, chosenAttempt(job, options));
    if (whole !== undefined) break;
    if (yield* read(job)) return;
    if (options.attempt !== undefined && neverStarts(job, options.attempt)) chosenAttempt(job, options);
  }
  if (whole !== undefined) yield* readComponents(reading, getJob, whole);
}

/**
 * Each call reads the attempts that have started since the last one. It returns true once the only wanted attempt is read.
 *
 * @param first default: the newest that has started at the first call with one
 */
function attemptReader(reading: Reading, first: number | undefined) {
  let [next, { tail }] = [first, reading];
  return async function* (job: Job): AsyncGenerator<LogPiece, boolean> {
    next ??= job.attempts.findLast(hasStarted)?.number;
    for (const attempt of job.attempts) {
      if (next === undefined || attempt.number < next || !hasStarted(attempt)) continue;
      yield* readAttempt({ ...reading, tail }, job, attempt);
      if (reading.options.attempt !== undefined) return true;
      [next, tail] = [attempt.number + 1, undefined];
    }
    return false;
  };
}

/** Servers start before the other components, so each is read by itself. All begin with the same attempt. */
async function* readComponents(reading: Reading, getJob: GetJob, whole: Job): AsyncGenerator<LogPiece, void> {
  const { connection, options, outer } = reading;
  const chosen = await Promise.all(
    chooseComponents(whole, options).map(async ({ id, name }) => ({ name, job: await getJob(id) })),
  );
  const started = chosen.flatMap(({ job }) => job.attempts.findLast(hasStarted)?.number ?? []);
  const first = options.attempt ?? (started.length === 0 ? undefined : Math.max(...started));
  const begun = chosen.filter(({ job }) =>
    job.attempts.some((one) => one.number === first && hasStarted(one)),
  );
  const follows =
    options.follow === true &&
    (options.attempt === undefined || chosen.some(({ job }) => !neverStarts(job, first ?? 0)));
  // Before any start, a setup may have output. Without one, the first component says why there is none.
  const setups = chosen.filter(({ job }) =>
    job.attempts.some((one) => one.number === (first ?? one.number) && isSetup(one)),
  );
  const stored = [begun, setups].find(({ length }) => length > 0) ?? chosen.slice(0, 1);
  async function* read(job: Job, signal: AbortSignal): AsyncGenerator<LogPiece, void> {
    // A component that starts later comes whole, as a later attempt does.
    const tail = !follows || begun.some((one) => one.job === job) ? reading.tail : undefined;
    const own = { ...reading, getJob: () => getJob(job.id), outer: signal, tail };
    if (!follows)
      return yield* readAttempt(own, job, chosenAttempt(job, { ...options, ...defined({ attempt: first }) }));
    const readNew = attemptReader(own, first);
    for await (const newest of watchJob(connection, job.id, signal))
      if ((yield* readNew(newest)) || (options.attempt !== undefined && neverStarts(newest, options.attempt)))
        return;
  }
  const sources = (follows ? chosen : stored).map(
    ({ name, job }) =>
      async function* (signal: AbortSignal): AsyncGenerator<LogPiece, void> {
        for await (const piece of read(job, signal)) yield { ...piece, component: name };
      },
  );
  yield* merge(sources, sources.length, outer);
}

function chooseComponents({ id, components }: Job, { component, commands }: LogsOptions): Job["components"] {
  if (component === undefined) return commands === undefined ? components : components.slice(0, 1);
  const named = components.filter(({ name }) => name === component);
  if (named.length > 0) return named;
  const known = components.map(({ name }) => name).join(", ") || "none";
  throw new ApiError("NOT_FOUND", `job ${id} has no component ${component}; its components: ${known}`);
}

interface Reading {
  readonly connection: Connection;
  readonly getJob: () => Promise<Job>;
  readonly options: LogsOptions;
  readonly outer: AbortSignal;
  readonly tail: number | undefined;
}

async function* readAttempt(
  { connection, getJob, options, outer, tail }: Reading,
  job: Job,
  attempt: Attempt,
): AsyncGenerator<LogPiece, void> {
  const follow = options.follow === true;
  const timestamps = options.timestamps === true;
  const over = isOver(job, attempt.number);
  const timesIfHeld = options.inOrder === true && (over || !follow);
  const read = (target: LogTarget, signal: AbortSignal): AsyncIterable<LogPiece> => {
    const source: LogSource = {
      retryForMs: connection.retryForMs,
      job: getJob,
      open: (_, offset, follow, sinceMs = 0) =>
        openLog(
          connection,
          { jobId: job.id, offset, follow, sinceMs, timestamps, timesIfHeld },
          target,
          signal,
        ),
    };
    const start = defined({ tail, onTailCut: options.onTailCut, sinceMs: options.sinceMs });
    return readLog(source, target, { follow, over, signal, ...start });
  };
  const groups = Map.groupBy(targetsOf(job, attempt, options), (one) => (timesIfHeld ? one.command : one));
  const sources = Array.from(
    groups.values(),
    (targets) => (signal: AbortSignal) =>
      targets.map((target) => read(target, signal)).reduce((first, second) => inOrder(first, second)),
  );
  yield* merge(sources, timesIfHeld ? LOGS_OPEN_MAX / 2 : LOGS_OPEN_MAX, outer);
}

/** Opens the log on the current daemon. If that fails, the next try uses another daemon. */
async function* openLog(
  connection: Connection,
  asked: Required<
    Pick<ReadLogRequest, "jobId" | "offset" | "follow" | "sinceMs" | "timestamps" | "timesIfHeld">
  >,
  { attempt, command, stream }: LogTarget,
  signal: AbortSignal,
) {
  const request = { ...asked, attempt, command, stream: stream === "stdout" ? "STDOUT" : "STDERR" } as const;
  const { address } = connection;
  let finished = false;
  try {
    yield* connection.stream((api, options) => api.readLog(request, options), signal);
    finished = true;
  } finally {
    if (!finished && !signal.aborted) connection.moveOnFrom(address);
  }
}

function targetsOf(job: Job, attempt: Attempt, options: LogsOptions): readonly LogTarget[] {
  const streams = options.stream === undefined || options.stream === "both" ? BOTH : [options.stream];
  const all = attempt.parts.flatMap(({ node, commands }, index) => {
    const setup = setupCommand(index);
    const isAsked = options.commands?.includes(setup) === true && !commands.includes(setup);
    return [...commands, ...(isAsked ? [setup] : [])].map((command) => ({ node, command }));
  });
  const unknown = options.commands?.find((name) => !all.some(({ command }) => command === name));
  if (unknown !== undefined) {
    const known = all.map(({ command }) => command);
    const listed = known.slice(0, 20).join(", ") + (known.length > 20 ? ", ..." : "");
    throw new ApiError(
      "NOT_FOUND",
      `attempt ${attempt.number} of job ${job.component?.label ?? job.id} has no command ${unknown}; its commands: ${listed || "none"}`,
    );
  }
  return all
    .filter(({ command }) => options.commands?.includes(command) ?? true)
    .flatMap(({ node, command }) =>
      streams.map((stream) => ({ attempt: attempt.number, command, stream, node })),
    );
}

const BOTH = ["stdout", "stderr"] as const;

function chosenAttempt(job: Job, { attempt: number, commands }: LogsOptions): Attempt {
  const hasOutput = (attempt: Attempt): boolean =>
    hasStarted(attempt) || commands?.some((name) => partOfSetup(name) !== null) === true || isSetup(attempt);
  const attempt =
    number === undefined
      ? (job.attempts.findLast(hasStarted) ?? job.attempts.findLast(hasOutput))
      : job.attempts.find((candidate) => candidate.number === number);
  if (attempt !== undefined && hasOutput(attempt)) return attempt;
  const started = job.attempts.filter(hasStarted).map((candidate) => candidate.number);
  const which = number === undefined ? "has not started" : `has not started attempt ${number}`;
  const known = started.length === 0 ? "" : `; started attempts: ${started.join(", ")}`;
  const why = job.reason === "" ? "" : `: ${job.reason}`;
  throw new ApiError(
    "FAILED_PRECONDITION",
    `job ${job.component?.label ?? job.id} ${which}${known}; its state is ${job.state}${why}`,
  );
}

/** Throws for an array: each of its members has logs of its own. */
function singleJob(job: Job): Job {
  if (job.array === null) return job;
  const [first = "0"] = /^\d+/.exec(job.array.indexes) ?? [];
  const cure = `name one, e.g. job ${job.id}_${first}`;
  throw new ApiError("FAILED_PRECONDITION", `job ${job.id} is an array; each task has its own log: ${cure}`);
}

/** Whether the set-up is all that has run of the attempt. */
function isSetup({ parts }: Attempt): boolean {
  return parts.some(({ commands }) => commands.some((name) => partOfSetup(name) !== null));
}

function hasStarted(attempt: Attempt): boolean {
  return attempt.startedAtMs > 0;
}

/** True if the attempt can no longer start. */
function neverStarts(job: Job, number: number): boolean {
  const newest = job.attempts.at(-1)?.number ?? 0;
  return (
    hasEnded(job) ||
    newest > number ||
    job.attempts.some((known) => known.number === number && known.outcome !== "")
  );
}
