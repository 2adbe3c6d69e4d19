import { supports } from "../model/format.ts";
import { nodeId } from "../model/ids.ts";
import type { Attempt, JobRecord, Outcome } from "../model/job/job.ts";
import {
  isMarked,
  NO_SAVE_BYTES_MAX,
  type CheckpointChange,
  type CheckpointRecord,
} from "../model/job/checkpoint.ts";
import { isDeclared } from "../model/job/declared-saves.ts";
import { classifySave, NEWEST_KEPT, pickSaves } from "../model/job/saves.ts";
import { formatInstant } from "../model/text/instant.ts";
import type { StateView } from "./state-view.ts";
import { locatedCheckpoint } from "./artifacts/holders.ts";

const UNUSED_BY_MAX = 20;
/** A job that cannot load its checkpoint fails within this time. */
export const LOAD_MS_MAX = 5 * 60_000;

/**
 * The checkpoints that are kept once this one is replicated, the newest last: the newest two saves, the last declared and the last finished one, the last one that was not
 * forced, the last one from which the job has resumed well, the last one that it has passed over, that of its resume test, and some that it has not used.
 */
export function withCheckpoint(
  job: Pick<JobRecord, "state" | "steps" | "resumeTest">,
  step: CheckpointRecord,
  alsoKept?: CheckpointRecord,
): readonly CheckpointRecord[] {
  const attempt = "attempt" in job.state ? job.state.attempt : undefined;
  const from = isProgress(step) ? attempt?.from : undefined;
  const others = (job.steps ?? []).filter(({ name }) => name !== step.name);
  const all = [...(from?.snapshot === undefined ? others : withVerdict(others, from, "resumed")), step];
  const unused = all.filter(({ unusedBy }) => unusedBy !== undefined);
  const saves = all.filter((one) => isProgress(one) && one.verdict !== "skipped");
  const place = attempt && supports(attempt, "forcedExports") ? "nodes" : "nodes before format 7";
  const kept = [
    step,
    // The attempt may yet turn out not to use it.
    all.find(
      ({ name }) => attempt !== undefined && supports(attempt, "snapshots") && name === attempt.from?.name,
    ),
    all.find(({ name }) => name === alsoKept?.name),
    attempt && supports(attempt, "declaredSaves") ? all.findLast(isDeclared) : undefined,
    all.find(({ name }) => name === job.resumeTest?.kept),
    unused[0],
    ...unused.slice(-NEWEST_KEPT),
    ...pickSaves(saves, classifySave, place).kept,
    all.findLast(({ verdict }) => verdict === "resumed"),
    all.findLast(({ verdict }) => verdict === "skipped"),
  ];
  return all.filter((one) => kept.includes(one));
}

/** The job's new checkpoint with its `forcedSince`. */
export function withForcedSince(job: Pick<JobRecord, "steps">, step: CheckpointRecord): CheckpointRecord {
  if (step.snapshot?.kind !== "forced") return step;
  return { ...step, forcedSince: job.steps?.findLast(isProgress)?.forcedSince ?? step.at };
}

/**
 * The checkpoint with which the next attempt begins; undefined for none. If each has lost all holders of a part, the attempt
 * waits for those of the newest.
 */
export function nextCheckpoint(
  view: Pick<StateView, "nodes" | "files" | "mesh">,
  job: Pick<JobRecord, "steps">,
): CheckpointRecord | undefined {
  const { nodes } = view;
  const steps = (job.steps ?? []).map((step) => locatedCheckpoint(view, step));
  const isThere = (name: string): boolean => nodes.get(nodeId(name))?.state.kind === "ready";
  const isReachable = ({ parts }: CheckpointRecord): boolean =>
    parts.every((part) => part.nodes.some(isThere));
  const usable = steps.filter((step) => step.verdict !== "skipped" && isReachable(step));
  return pickSaves(usable, classifySave, "nodes").resume ?? steps.at(-1);
}

/** Whether the running attempt has brought the job forward. */
export function hasAdvanced({ state, steps = [] }: Pick<JobRecord, "state" | "steps">): boolean {
  return "attempt" in state && steps.findLast(isProgress)?.attempt === state.attempt.number;
}

export function isProgress({ snapshot }: CheckpointRecord): boolean {
  return snapshot?.kind !== "minor";
}

export function isWhole(step: CheckpointRecord): boolean {
  return isProgress(step) && step.snapshot?.kind !== "forced";
}

/** Whether it holds a finished save, as far as the mesh can tell. */
export function isSave(step: CheckpointRecord): boolean {
  return isWhole(step) && step.savedBytes !== 0;
}

interface Fallback {
  readonly steps: readonly CheckpointRecord[];
  readonly outcome: Outcome;
}

/**
 * A snapshot without a mark may hold half a save, or none. So a job that fails soon after it has resumed from one is tried once
 * from the checkpoint before, or without its resume arguments if none can hold a save. If that fails too, the cause is in the program,
 * and the newer checkpoint counts again. Null if the failure changes nothing.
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
  if (ranMs <= LOAD_MS_MAX && mayHoldNoSave(job, attempt, earlier))
    return {
      steps: withUnused(withVerdict(earlier, from, "noSave"), attempt),
      outcome: retry(
        `the checkpoint may hold no save yet, so the job is tried once without its resume arguments; the checkpoint is kept as ${job.id}@${attempt.number}`,
      ),
    };
  if (hasAdvanced(job)) return null;
  if (from.verdict === "noSave") return { steps: withVerdict(earlier, from, "cleared"), outcome };
  const all = (job.steps ?? []).filter(isProgress);
  // Two forced snapshots may hold the same half of a save, so the job goes on back to the last whole one.
  const goesFurther =
    from.snapshot?.kind === "forced" && all.some((step) => isWhole(step) && step.at < from.at);
  const saves = goesFurther ? all.filter(({ at }) => at <= from.at) : all;
  const newest = saves.at(-1);
  if (newest?.verdict === "skipped") return { steps: withVerdict(all, newest, "cleared"), outcome };
  const older = saves.at(-2);
  const isUnmarked = newest?.snapshot?.kind === "quiet" || newest?.snapshot?.kind === "forced";
  const isSuspect = isUnmarked && newest.verdict === undefined && from.at >= newest.at;
  if (!isSuspect || older === undefined || older.verdict === "skipped" || ranMs > LOAD_MS_MAX) return null;
  return {
    steps: withVerdict(all, newest, "skipped"),
    outcome: retry(
      `the checkpoint of ${formatInstant(newest.at)} may hold half a save, so the job is tried ` +
        `once from that of ${formatInstant(older.at)}; the newer one is kept`,
    ),
  };
}

/**
 * Some programs need their checkpoint directory to exist, and others refuse one that does. A job that fails at its start
 * with that complaint is tried once without the empty directory. Null for any other failure.
 */
export function afterRefusedDirectory(
  job: JobRecord,
  attempt: Attempt,
  ranMs: number,
  outcome: Outcome,
): Outcome | null {
  const name = job.spec.checkpoint?.path.split("/").findLast(Boolean) ?? ".";
  const isFirst = !attempt.omitsDirectory && !job.steps?.some(isProgress) && ranMs <= LOAD_MS_MAX;
  if (!supports(attempt, "omitsDirectory") || !isFirst || name === "." || !("reason" in outcome)) return null;
  const words = outcome.reason.split(/\/?(?:[\s'"`‘’():,]|$)/);
  const namesIt = words.some((word) => `/${word}`.endsWith(`/${name}`));
  if (!namesIt || !/(?<!not )\bexists\b/i.test(outcome.reason)) return null;
  return {
    kind: "retry",
    cause: { kind: "move" },
    reason: `${outcome.reason}; gpumesh had created ${name}, so the job is tried once without it`,
  };
}

/** @param earlier the checkpoints from before the attempt */
function mayHoldNoSave(
  job: JobRecord,
  { from, format = 0, number }: Attempt,
  earlier: readonly CheckpointRecord[],
): boolean {
  const { resumeArgs, toolkit } = job.spec;
  const wasTold = resumeArgs !== undefined || JSON.stringify(toolkit).includes("GPUMESH_RESUMED");
  // A user who has asked for another job's checkpoint does not want a start from scratch.
  if (
    !supports({ format }, "snapshots") ||
    !wasTold ||
    from === undefined ||
    from.verdict !== undefined ||
    from.attempt === 0
  )
    return false;
  const isUnread = earlier.some(({ unusedBy }) => unusedBy?.includes(number));
  if (supports({ format }, "savedBytes")) return earlier.every((step) => cannotHoldSave(step, isUnread));
  const isSmall = earlier.every(({ parts }) => (parts[0]?.bytes ?? 0) < NO_SAVE_BYTES_MAX);
  return (isUnread && isSmall) || (earlier.filter(isProgress).length < 2 && (isUnread || !hasAdvanced(job)));
}

/** It has only logs and uploaded files, or besides those a few small files that the program has not looked at. */
function cannotHoldSave(step: CheckpointRecord, isUnread: boolean): boolean {
  const { verdict, unusedBy, parts, savedBytes } = step;
  if (isMarked(step) || (verdict === "resumed" && unusedBy === undefined)) return false;
  // The size of a directory on shared storage is unknown.
  const bytes = savedBytes ?? parts[0]?.bytes ?? Infinity;
  return bytes === 0 || (isUnread && bytes < NO_SAVE_BYTES_MAX);
}

function withUnused(
  steps: readonly CheckpointRecord[],
  { from, number }: Attempt,
): readonly CheckpointRecord[] {
  return steps.map((step) =>
    step.name === from?.name
      ? { ...step, unusedBy: [...new Set(step.unusedBy).add(number)].slice(-UNUSED_BY_MAX) }
      : step,
  );
}

/** The job after a change to its checkpoints; null if the change has come too late. */
export function withChange(job: JobRecord, change: CheckpointChange): JobRecord | null {
  const { state, steps = [] } = job;
  if ("endedAt" in state) return null;
  if (change.kind === "adopted")
    return isNewest(job, change.step) ? { ...job, steps: withCheckpoint(job, change.step) } : null;
  if (change.kind === "replicated") {
    const held = ({ parts, ...step }: CheckpointRecord): CheckpointRecord => ({
      ...step,
      parts: parts.map((part) => (part.id === change.id ? { ...part, nodes: change.nodes } : part)),
    });
    return { ...job, steps: steps.map(held) };
  }
  if (!("attempt" in state) || state.attempt.number !== change.attempt) return null;
  if (change.kind === "unread") return { ...job, steps: withUnused(steps, state.attempt) };
  if (change.kind === "reading") {
    const attempt = { ...state.attempt, awaitsRead: change.awaitsRead };
    return { ...job, state: { ...state, attempt } };
  }
  if (change.kind === "passed")
    return job.mark?.at === change.markedAt ? { ...job, mark: { ...job.mark, passed: change.why } } : null;
  const intact = steps.filter(({ name }) => name !== state.attempt.from?.name);
  // The last one stays, so that the job fails instead of beginning from scratch.
  const isDropped = change.kind === "damaged" && intact.some(isProgress);
  return { ...job, checkpointProblem: change.problem, ...(isDropped && { steps: intact }) };
}

/** Whether it was taken after all checkpoints of the job. The times of one attempt are by one clock. */
export function isNewest(
  { steps = [] }: Pick<JobRecord, "steps">,
  { attempt, at }: CheckpointRecord,
): boolean {
  return steps.every((known) => (attempt - known.attempt || at - known.at) > 0);
}

function withVerdict(
  steps: readonly CheckpointRecord[],
  { name }: CheckpointRecord,
  verdict: NonNullable<CheckpointRecord["verdict"]>,
): readonly CheckpointRecord[] {
  return steps.map((step) => (step.name === name ? { ...step, verdict } : step));
}
