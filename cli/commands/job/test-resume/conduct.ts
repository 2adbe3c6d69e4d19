import { randomUUID } from "node:crypto";
import { hasEnded, type Attempt, type Job, type Mesh } from "../../../client/client.ts";
import { pause } from "../../../client/pause.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { span } from "../../../output/times.ts";
import { describeLoss } from "../copy-logs.ts";
import { describeEnd } from "../describe-job.ts";
import { listWarnings } from "../warnings.ts";
import { compareOutput, type Excerpt } from "./compare-output.ts";
import { watchMsLeft, type Evidence } from "./verdict.ts";

/** A job without snapshots must be caught before it changes a file again. */
const MARK_POLL_MS = 250;
const POLL_MS = 1_000;
const TAIL_LINES = 200;
/** In characters, for each stream. */
const EXCERPT_LENGTH_MAX = 262_144;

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
  const start = await readExcerpt(test, stopped, "start");
  const end = await readExcerpt(test, stopped, "end");
  let endsAt = performance.now() + waitMs;
  for (;;) {
    const job = await mesh.job(id);
    const next = findStarted(job, attempt + 1);
    const output = compareOutput({ start, end, next: await readExcerpt(test, next, "start") });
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

/** Of the attempt's first task, which has rank 0. */
async function readExcerpt(
  { mesh, id, signal }: Test,
  { number, parts }: Attempt,
  side: "start" | "end",
): Promise<Excerpt> {
  const commands = parts
    .flatMap((part) => part.commands)
    .filter((name) => name.startsWith("task-"))
    .slice(0, 1);
  const options = { attempt: number, commands, signal, ...(side === "end" && { tail: TAIL_LINES }) };
  const read = async (stream: keyof Excerpt): Promise<string> => {
    const decoder = new TextDecoder();
    let text = "";
    for await (const piece of mesh.logs(id, { ...options, stream })) {
      text +=
        piece.kind === "lost" ? `\n${describeLoss(piece)}` : decoder.decode(piece.data, { stream: true });
      if (side === "start" && text.length >= EXCERPT_LENGTH_MAX) break;
      text = text.slice(-EXCERPT_LENGTH_MAX);
    }
    return text;
  };
  return { stdout: await read("stdout"), stderr: await read("stderr") };
}
