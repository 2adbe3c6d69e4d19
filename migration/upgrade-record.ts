/**
 * Voters decode a record at different times. So nothing here may change a record that today's state machine has written,
 * whatever text a job has put into it.
 */
import type { Blame, ImageBlame } from "../model/job/blame.ts";
import { isDeclared, isPassedOver } from "../model/job/declared-saves.ts";
import { isLive, type JobRecord, type JobSummary, type PastAttempt } from "../model/job/job.ts";
import { isStopAtMark } from "../state/preemption.ts";
import type { StateRecord } from "../state/records.ts";
import { upgradeAttempt } from "./upgrade-attempt.ts";

const LABEL_FORMAT = 9;
const BLAME_FORMAT = 7;
/** The words of releases before format 7, whose records have no blame. */
const EXPORT_DENIED = "its export was denied";
const OF_IMAGE =
  /\bimage .+ (?:was not found|has an invalid name|cannot be pulled (?:without|with the job's) credentials)|the container's image must have|the image's entry point/;
const OF_ACCESS = /check the name of its registry|(?:without|with this node's) credentials/;

/** A record that any release stored, as today's code reads it. Returns the same object if nothing differs. */
export function upgradeRecord(record: StateRecord): StateRecord {
  if (record.kind !== "job") return record;
  const job = upgradeState(blameImages(blamePendingOutcome(record.job)));
  return job === record.job ? record : { ...record, job };
}

function upgradeState(job: JobSummary): JobSummary {
  const { state } = job;
  if (state.kind === "failed" && state.blame === undefined && state.reason.startsWith(EXPORT_DENIED))
    return { ...job, state: { ...state, blame: "export" } };
  if (!isLive(job) || !("attempt" in state)) return job;
  const labelled = passOverGuesses(job);
  const attempt = upgradeAttempt(state.attempt);
  return attempt === state.attempt ? labelled : { ...labelled, state: { ...state, attempt } };
}

/** Today's state machine ends such an attempt, and stores the outcome as it is. */
function blamePendingOutcome(job: JobSummary): JobSummary {
  const { state } = job;
  if (state.kind !== "terminating" || (state.attempt.format ?? 0) >= BLAME_FORMAT) return job;
  const { outcome } = state;
  if ((outcome.kind !== "fail" && outcome.kind !== "retry") || outcome.blame !== undefined) return job;
  const blame: Blame | undefined = outcome.reason.startsWith(EXPORT_DENIED)
    ? "export"
    : readImageBlame({ outcome });
  return blame === undefined ? job : { ...job, state: { ...state, outcome: { ...outcome, blame } } };
}

function blameImages(job: JobSummary): JobSummary {
  if (job.history.every((past) => readImageBlame(past) === undefined)) return job;
  const history = job.history.map((past) => {
    const blame = readImageBlame(past);
    return blame === undefined ? past : { ...past, outcome: { ...past.outcome, blame } };
  });
  return { ...job, history };
}

/** The blame that only the reason has. */
function readImageBlame({
  format,
  outcome,
}: Pick<PastAttempt, "format" | "outcome">): ImageBlame | undefined {
  if (format !== undefined || (outcome.kind !== "fail" && outcome.kind !== "retry")) return undefined;
  if (outcome.blame !== undefined || !OF_IMAGE.test(outcome.reason)) return undefined;
  return OF_ACCESS.test(outcome.reason) ? "imageAccess" : "image";
}

/** Nodes before format 9 do not label their snapshots. A job that is being stopped at its mark must still resume from that mark. */
function passOverGuesses(job: JobRecord): JobRecord {
  const { state, steps = [], preempted, resumeTest } = job;
  if (state.kind !== "terminating" || (state.attempt.format ?? 0) >= LABEL_FORMAT || steps.some(isPassedOver))
    return job;
  const { number } = state.attempt;
  const stop = [preempted, resumeTest].find((one) => one?.attempt === number);
  const lastDeclared = steps.findLastIndex(isDeclared);
  if (stop === undefined || !isStopAtMark(job, stop) || lastDeclared < 0) return job;
  const guesses = steps.filter(
    ({ attempt, snapshot }, index) => index > lastDeclared && attempt === number && snapshot !== undefined,
  );
  if (guesses.length === 0) return job;
  const passedOver = guesses.map((step) => ({ ...step, marking: "active" as const }));
  return { ...job, steps: [...passedOver, ...steps.filter((step) => !guesses.includes(step))] };
}
