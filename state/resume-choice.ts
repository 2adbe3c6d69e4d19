/** The checkpoint from which a job resumes. The cause of its stop does not matter. */
import { nodeId } from "../model/ids.ts";
import { adviseResumeFrom } from "../model/job/advised-commands.ts";
import type { Attempt, JobRecord, Outcome } from "../model/job/job.ts";
import { NO_SAVE_BYTES_MAX, type CheckpointRecord } from "../model/job/checkpoint.ts";
import { compareAges, isDeclared, isPassedOver } from "../model/job/declared-saves.ts";
import { isDroppedAtRestart } from "../model/job/resumption.ts";
import { formatInstant } from "../model/text/instant.ts";
import type { StateView } from "./state-view.ts";
import { locatedCheckpoint } from "./artifacts/holders.ts";
import { withWarning } from "../model/job/job-warning.ts";
import {
  findNewerWeights,
  hasAdvanced,
  holdsPassedWeights,
  isProgress,
  isWhole,
  LOAD_MS_MAX,
  withCheckpoint,
  withUnused,
  withVerdict,
} from "./checkpoints.ts";
import type { SaversEnd } from "../model/job/savers.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import { findSaversEnd } from "./last-preemption.ts";
import { numberSave } from "./numbered-saves.ts";

/** Why the promised save at SIGTERM does not count. */
const WHY_UNDECLARED: Record<SaversEnd, string> = {
  none: ": no process had a handler for SIGTERM",
  exited:
    ": it exited with 0, but wrote no new file after SIGTERM, left its named file short, or onPreempt still ran then",
  unknown:
    ": an exit code was hidden, as it is below a trap or a parent's handler, and in a forked process pool",
  terminated:
    ": a process with a handler for SIGTERM, such as a shell with a trap on EXIT, gave 143 instead of 0",
  failed: ": a process has failed",
  killed: ": a process was killed",
};

/**
 * The newest checkpoint that is not passed over, and on which no attempt has failed; undefined for none. So a job that marks gets its newest
 * declared save, and any other its newest snapshot. If each has lost all holders of a part, the attempt waits for those of the newest.
 */
export function chooseCheckpoint(
  view: Pick<StateView, "nodes" | "files" | "mesh">,
  job: Pick<JobRecord, "steps">,
): CheckpointRecord | undefined {
  const steps = listCandidates(job)
    .filter((step) => !isDroppedAtRestart(step))
    .map((step) => locatedCheckpoint(view, step));
  return steps.findLast((step) => isUsable(view, step)) ?? steps.at(-1);
}

/** Takes a checkpoint from `locatedCheckpoint`. */
export function isUsable({ nodes }: Pick<StateView, "nodes">, { parts, verdict }: CheckpointRecord): boolean {
  const isThere = (name: string): boolean => nodes.get(nodeId(name))?.state.kind === "ready";
  return verdict !== "skipped" && parts.every((part) => part.nodes.some(isThere));
}

/**
 * The checkpoints among which the job, or one that resumes from it, chooses.
 *
 * @param attempt the N of `--resume-from JOB@N`: it names the checkpoint that this attempt has not used
 */
export function listCandidates(
  { steps = [], resumeTest }: Pick<JobRecord, "steps" | "resumeTest">,
  attempt?: number,
): readonly CheckpointRecord[] {
  if (attempt === undefined) return steps.filter((step) => !isPassedOver(step));
  const tested = resumeTest?.attempt === attempt - 1 ? resumeTest.kept : undefined;
  const unused = steps.filter(({ name, unusedBy }) => name === tested || unusedBy?.includes(attempt));
  if (unused.length > 0) return unused;
  return steps.filter((step) => holdsPassedWeights(step) && step.attempt === attempt - 1).slice(-1);
}

/** The job whose attempt has just ended. Success declares its last snapshot. Otherwise it is told if the choice passes over newer weights. */
export function concludeChoice(job: JobRecord, attempt: Attempt, outcome: Outcome): JobRecord {
  const concluded = outcome.kind === "succeed" ? declareLastSnapshot(job, attempt) : job;
  const newer = findNewerWeights(concluded.steps ?? []);
  if (newer?.attempt !== attempt.number) return concluded;
  const chosen = listCandidates(concluded).at(-1);
  const choice = chosen
    ? `resumes from the checkpoint of ${formatInstant(chosen.at)}`
    : "would begin from scratch";
  const why = declaresSaveOnNotice(job.spec) ? WHY_UNDECLARED[findSaversEnd(job)] : "";
  const begun = newer.begunPath === undefined ? "" : ` that began with ${newer.begunPath}`;
  const next = attempt.number + 1;
  const way = listCandidates(concluded, next).includes(newer)
    ? `. If it is whole, end the job and continue from it: ${adviseResumeFrom(job, next)}`
    : "";
  const text = `the job ${choice}, because its newer snapshot of ${formatInstant(newer.at)} has no mark, and may hold half a save${begun}${why}${way}`;
  const node = attempt.parts[0]?.node ?? "";
  const warning = { kind: "newerSnapshot", attempt: attempt.number, node, text } as const;
  return { ...concluded, warnings: withWarning(concluded.warnings ?? [], warning) };
}

function declareLastSnapshot(job: JobRecord, { number, parts }: Attempt): JobRecord {
  const last = job.steps?.toSorted(compareAges).at(-1);
  const mayBeMissing =
    job.checkpointProblem !== undefined ||
    job.warnings?.some(({ kind, attempt }) => kind === "droppedSave" && attempt === number) === true ||
    parts.some(({ progress }) => progress.kind === "lost");
  if (last?.snapshot === undefined || last.attempt !== number || isDeclared(last) || mayBeMissing) return job;
  const kind = last.hasNewWeights && isPassedOver(last) ? "quiet" : last.snapshot.kind;
  const snapshot = { ...last.snapshot, kind };
  const { step, count } = numberSave(job, { ...last, snapshot, declaredAt: last.at, declaredBy: "success" });
  return { ...job, ...count, steps: withCheckpoint(job, step) };
}

interface Fallback {
  readonly steps: readonly CheckpointRecord[];
  readonly outcome: Outcome;
}

/**
 * A guess may hold half a save, or none. So a job that twice fails soon after it has resumed from one is tried once from the checkpoint
 * before, or without its resume arguments if none can hold a save. If that fails too, the cause is in the program, and the newer
 * checkpoint counts again. Null for an ordinary failure, as any is after a resume from a declared save.
 *
 * @param outcome of an attempt in which a command has failed by itself
 */
export function afterFailedResume(
  job: JobRecord,
  attempt: Attempt,
  ranMs: number,
  outcome: Outcome,
): Fallback | null {
  const { from, parts } = attempt;
  if (from === undefined || !("reason" in outcome) || parts.some(({ progress }) => progress.kind === "lost"))
    return null;
  const retry = (why: string): Outcome => ({
    kind: "retry",
    cause: { kind: "move" },
    reason: `${outcome.reason}; ${why}`,
  });
  const earlier = (job.steps ?? []).filter((step) => step.attempt !== attempt.number);
  const tryAgain = (steps: readonly CheckpointRecord[], guess: CheckpointRecord): Fallback => ({
    steps: withVerdict(steps, guess, "suspect"),
    outcome: retry(
      `the checkpoint of ${formatInstant(guess.at)} is no declared save, and may be the cause, so the job is tried once more from it`,
    ),
  });
  if (ranMs <= LOAD_MS_MAX && mayHoldNoSave(job, attempt, earlier)) {
    const mayDropWork = earlier.some((step) => measureSave(step) > 0);
    if (mayDropWork && from.verdict === undefined) return tryAgain(earlier, from);
    return {
      steps: withUnused(withVerdict(earlier, from, "noSave"), attempt),
      outcome: retry(
        `the checkpoint may hold no save yet, so the job is tried once without its resume arguments; the checkpoint is kept as ${job.id}@${attempt.number}`,
      ),
    };
  }
  // An attempt that has written weights has loaded its checkpoint, even if those are passed over.
  if (hasAdvanced(job) || findNewerWeights(job.steps ?? [])?.attempt === attempt.number) return null;
  if (from.verdict === "noSave") return { steps: withVerdict(earlier, from, "cleared"), outcome };
  const all = (job.steps ?? []).filter(isProgress);
  const kept = (job.steps ?? []).filter((step) => isProgress(step) || isPassedOver(step));
  // Two forced snapshots may hold the same half of a save, so the job goes on back to the last whole one.
  const goesFurther =
    from.snapshot?.kind === "forced" && all.some((step) => isWhole(step) && step.at < from.at);
  const saves = goesFurther ? all.filter(({ at }) => at <= from.at) : all;
  const newest = saves.at(-1);
  if (newest?.verdict === "skipped") return { steps: withVerdict(kept, newest, "cleared"), outcome };
  const older = saves.at(-2);
  const isSuspect = newest?.snapshot !== undefined && isUnprovenGuess(newest) && from.at >= newest.at;
  if (!isSuspect || older === undefined || older.verdict === "skipped" || ranMs > LOAD_MS_MAX) return null;
  if (newest.verdict === undefined) return tryAgain(job.steps ?? [], newest);
  return {
    steps: withVerdict(kept, newest, "skipped"),
    outcome: retry(
      `the checkpoint of ${formatInstant(newest.at)} may hold half a save, so the job is tried ` +
        `once from that of ${formatInstant(older.at)}; the newer one is kept`,
    ),
  };
}

function isUnprovenGuess(step: CheckpointRecord): boolean {
  return !isDeclared(step) && (step.verdict === undefined || step.verdict === "suspect");
}

/** @param earlier the checkpoints from before the attempt */
function mayHoldNoSave(
  job: JobRecord,
  { from, number }: Attempt,
  earlier: readonly CheckpointRecord[],
): boolean {
  const { resumeArgs, toolkit } = job.spec;
  const wasTold = resumeArgs !== undefined || JSON.stringify(toolkit).includes("GPUMESH_RESUMED");
  // A user who has asked for another job's checkpoint does not want a start from scratch.
  if (!wasTold || from === undefined || from.isOnlyBeside || !isUnprovenGuess(from) || from.attempt === 0)
    return false;
  const isUnread = earlier.some(({ unusedBy }) => unusedBy?.includes(number));
  return earlier.every((step) => cannotHoldSave(step, isUnread));
}

/** It has only logs and uploaded files, or besides those a few small files that the program has not looked at. */
function cannotHoldSave(step: CheckpointRecord, isUnread: boolean): boolean {
  if (isDeclared(step) || (step.verdict === "resumed" && step.unusedBy === undefined)) return false;
  const bytes = measureSave(step);
  return bytes === 0 || (isUnread && bytes < NO_SAVE_BYTES_MAX);
}

/** The size of a directory on shared storage is unknown. */
function measureSave({ savedBytes, parts }: CheckpointRecord): number {
  return savedBytes ?? parts[0]?.bytes ?? Infinity;
}
