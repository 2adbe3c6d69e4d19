import { randomUUID } from "node:crypto";
import { hasEnded, type Attempt, type Job, type Mesh } from "../../../client/client.ts";
import { pause } from "../../../client/pause.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { span } from "../../../output/times.ts";
import { describeLoss } from "../copy-logs.ts";
import { describeEnd } from "../describe-job.ts";
import { listWarnings } from "../warnings.ts";
import { compareOutput, parseOutput, type Excerpt, type ParsedOutput } from "./compare-output.ts";
import { watchMsLeft, type Evidence } from "./verdict.ts";

/** A job without snapshots must be caught before it changes a file again. */
const MARK_POLL_MS = 250;
const POLL_MS = 1_000;
const TAIL_LINES = 10_000;
/** In characters, for each stream. */
const EXCERPT_LENGTH_MAX = 1_000_000;

/** The test of one attempt of a job. */
export interface Test {
  readonly mesh: Mesh;
  readonly id: number;
  readonly attempt: number;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** Resolves once the job has the order to stop. */
export async function stopJob({ mesh, id, attempt, signal, onProgress }: Test): Promise<void> {
  const requestId = randomUUID();
  for (;;) {
    const { waitsFor } = await mesh.planResumeTest(id);
    signal.throwIfAborted();
    if (waitsFor === "") {
      const { isStopped } = await mesh.testResume(id, attempt, { requestId });
      if (isStopped) return;
    } else {
      // A pattern that matches nothing never marks.
      const warnings = listWarnings(await mesh.job(id));
      onProgress([`waiting for ${waitsFor}`, ...warnings].join("; "));
    }
    await pause(MARK_POLL_MS, signal);
  }
}

/** Waits for the next attempt, and watches that for at most `waitMs`. */
export async function collectEvidence(test: Test, waitMs: number): Promise<Evidence> {
  const { mesh, id, attempt, signal, onProgress } = test;
  const restarted = await awaitRestart(test);
  const stopped = findStarted(restarted, attempt);
  const before = await readOutput(test, stopped, true);
  let endsAt = performance.now() + waitMs;
  for (;;) {
    const job = await mesh.job(id);
    const next = findStarted(job, attempt + 1);
    const output = compareOutput(before, await readOutput(test, next, false));
    const { stop, ...known } = await mesh.resumeTest(id);
    if (!stop || known.attempt !== attempt)
      throw new CliError(`another test has stopped job ${id} again, so this one has no verdict`, EXIT.failed);
    const evidence = { ...known, stop, output, ...describeRestart(job, next) };
    const now = performance.now();
    endsAt = Math.min(endsAt, now + watchMsLeft(evidence));
    // An attempt that is ending may have failed on its save.
    const isEnding = job.state === "terminating" && next.outcome === "";
    if (now >= endsAt && !isEnding) return evidence;
    onProgress(`watching attempt ${next.number}, for up to ${span(endsAt - now)} more`);
    await pause(POLL_MS, signal);
  }
}

async function awaitRestart({ mesh, id, attempt, signal, onProgress }: Test): Promise<Job> {
  for (;;) {
    const job = await mesh.job(id);
    if (job.attempts.some(({ number, startedAtMs }) => number > attempt && startedAtMs > 0)) return job;
    if (hasEnded(job)) throw new CliError(`the job did not start again: ${describeEnd(job)}`, EXIT.failed);
    onProgress(`job ${id} is ${job.state}${job.reason && `: ${job.reason}`}`);
    await pause(POLL_MS, signal);
  }
}

/** The first attempt from this number on that has started. */
function findStarted({ id, attempts }: Job, from: number): Attempt {
  const found = attempts.find(({ number, startedAtMs }) => number >= from && startedAtMs > 0);
  if (found === undefined) throw new CliError(`job ${id} has no attempt ${from} any more`, EXIT.failed);
  return found;
}

function describeRestart(
  job: Job,
  { number, outcome, reason, resumedFromMs, startedAtMs }: Attempt,
): Pick<Evidence, "directory" | "resumeArgs" | "next" | "warnings"> {
  const { directory = "", declared = false, savedAtMs = 0 } = job.checkpoint ?? {};
  return {
    directory,
    resumeArgs: job.invocation?.resumeArgs ?? "",
    next: { number, outcome, reason, resumedFromMs, hasSaved: declared && savedAtMs > startedAtMs },
    warnings: listWarnings(job),
  };
}

/** Of the attempt's first task, which has rank 0. Of a long stream it reads the start, and with `withEnd` also the end. */
async function readOutput(
  { mesh, id, signal }: Test,
  { number, parts }: Attempt,
  withEnd: boolean,
): Promise<ParsedOutput> {
  const commands = parts
    .flatMap((part) => part.commands)
    .filter((name) => name.startsWith("task-"))
    .slice(0, 1);
  const read = async (stream: keyof Excerpt): Promise<string> => {
    const options = { attempt: number, commands, signal, stream };
    const decoder = new TextDecoder();
    let [start, end, offset] = ["", "", 0];
    for await (const piece of mesh.logs(id, options)) {
      start +=
        piece.kind === "lost" ? `\n${describeLoss(piece)}` : decoder.decode(piece.data, { stream: true });
      if (piece.kind === "data") offset = piece.offset + piece.data.length;
      if (start.length >= EXCERPT_LENGTH_MAX) break;
    }
    if (start.length < EXCERPT_LENGTH_MAX) return start;
    for await (const piece of withEnd ? mesh.logs(id, { ...options, tail: TAIL_LINES }) : []) {
      if (piece.kind === "lost") continue;
      end += decoder.decode(piece.data.subarray(Math.max(0, offset - piece.offset)), { stream: true });
      if (end.length > 2 * EXCERPT_LENGTH_MAX) end = end.slice(-EXCERPT_LENGTH_MAX);
    }
    // A cut may go through a number.
    return (
      start.slice(0, Math.max(start.lastIndexOf("\n"), start.lastIndexOf("\r")) + 1) + end.replace(/^.*/, "")
    );
  };
  return parseOutput({ stdout: await read("stdout"), stderr: await read("stderr") });
}
