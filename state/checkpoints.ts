import type { Attempt, JobRecord, Outcome } from "../model/job/job.ts";
import type { CheckpointChange, CheckpointRecord } from "../model/job/checkpoint.ts";
import { compareAges, isDeclared, isPassedOver } from "../model/job/declared-saves.ts";
import { classifySave, NEWEST_KEPT, pickSaves } from "../model/job/saves.ts";
import { listHeldSaves, withHold } from "./numbered-saves.ts";

const UNUSED_BY_MAX = 20;
/** A job that cannot load its checkpoint fails within this time. */
export const LOAD_MS_MAX = 5 * 60_000;

/**
 * The checkpoints that are kept once this one is replicated, in the order of `JobRecord.steps`: the newest two saves, the last declared
 * and the last finished one, the last one that was not forced, the last one from which the job has resumed well, the last one on which
 * it has failed, that of its resume test, the newest numbered one and the held ones, the last one with a partial copy, some that it has not used, and the newest weights that were passed over.
 */
export function withCheckpoint(
  job: Pick<JobRecord, "state" | "steps" | "resumeTest" | "saveHolds">,
  step: CheckpointRecord,
  alsoKept?: CheckpointRecord,
): readonly CheckpointRecord[] {
  const attempt = "attempt" in job.state ? job.state.attempt : undefined;
  const from = isProgress(step) ? attempt?.from : undefined;
  const others = (job.steps ?? []).filter(({ name }) => name !== step.name);
  const all = [...(from?.snapshot === undefined ? others : withVerdict(others, from, "resumed")), step];
  const unused = all.filter(({ unusedBy }) => unusedBy !== undefined);
  const saves = all.filter((one) => isProgress(one) && one.verdict !== "skipped");
  const copied = saves.findLast((one) =>
    (one.directoryParts ?? one.parts).every(({ nodes }) => nodes.length > 1),
  );
  const kept = [
    step,
    // The attempt may yet turn out not to use it.
    all.find(({ name }) => name === attempt?.from?.name),
    all.find(({ name }) => name === alsoKept?.name),
    attempt && all.findLast(isDeclared),
    all.find(({ name }) => name === job.resumeTest?.kept),
    all.findLast(({ saveNumber }) => saveNumber !== undefined),
    ...listHeldSaves(all, job.saveHolds),
    copied?.directoryParts && copied,
    unused[0],
    ...unused.slice(-NEWEST_KEPT),
    ...pickSaves(saves, classifySave, "nodes").kept,
    all.findLast(({ verdict }) => verdict === "resumed"),
    all.findLast(({ verdict }) => verdict === "skipped"),
    // The choice may be a minor snapshot.
    all.findLast((one) => !isPassedOver(one)),
    findNewerWeights(all),
    // A warning has offered it to the user.
    all.findLast((one) => holdsPassedWeights(one) && one.attempt < step.attempt),
  ];
  const left = all.filter((one) => kept.includes(one));
  return [...left.filter(isPassedOver), ...left.filter((one) => !isPassedOver(one))];
}

/** The newest snapshot that is passed over, although it has newer weights than all that are not. */
export function findNewerWeights(steps: readonly CheckpointRecord[]): CheckpointRecord | undefined {
  const newest = steps.findLast(holdsPassedWeights);
  const isNewer = newest && steps.every((one) => isPassedOver(one) || compareAges(one, newest) < 0);
  return isNewer ? newest : undefined;
}

export function holdsPassedWeights(step: CheckpointRecord): boolean {
  return step.hasNewWeights === true && isPassedOver(step);
}

/** The job's new checkpoint with its `forcedSince`. */
export function withForcedSince(job: Pick<JobRecord, "steps">, step: CheckpointRecord): CheckpointRecord {
  if (step.snapshot?.kind !== "forced") return step;
  return { ...step, forcedSince: job.steps?.findLast(isProgress)?.forcedSince ?? step.at };
}

/** Whether the running attempt has brought the job forward. */
export function hasAdvanced({ state, steps = [] }: Pick<JobRecord, "state" | "steps">): boolean {
  return "attempt" in state && steps.findLast(isProgress)?.attempt === state.attempt.number;
}

export function isProgress(step: CheckpointRecord): boolean {
  return step.snapshot?.kind !== "minor" && !isPassedOver(step);
}

export function isWhole(step: CheckpointRecord): boolean {
  return isProgress(step) && step.snapshot?.kind !== "forced";
}

/** Whether it holds a finished save, as far as the mesh can tell. */
export function isSave(step: CheckpointRecord): boolean {
  return isWhole(step) && step.savedBytes !== 0;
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
  if (!isFirst || name === "." || !("reason" in outcome)) return null;
  const words = outcome.reason.split(/\/?(?:[\s'"`‘’():,]|$)/);
  const namesIt = words.some((word) => `/${word}`.endsWith(`/${name}`));
  if (!namesIt || !/(?<!not )\bexists\b/i.test(outcome.reason)) return null;
  return {
    kind: "retry",
    cause: { kind: "move" },
    reason: `${outcome.reason}; gpumesh had created ${name}, so the job is tried once without it`,
  };
}

export function withUnused(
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
  if (change.kind === "hold") return withHold(job, { from: change.from, until: change.until });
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

/** Whether it is new, and was taken after all checkpoints that the job may resume from. The times of one attempt are by one clock. */
export function isNewest({ steps = [] }: Pick<JobRecord, "steps">, step: CheckpointRecord): boolean {
  return steps.every((known) =>
    isPassedOver(known) && !isPassedOver(step)
      ? known.name !== step.name || isDeclared(step)
      : (step.attempt - known.attempt || step.at - known.at) > 0,
  );
}

export function withVerdict(
  steps: readonly CheckpointRecord[],
  { name }: CheckpointRecord,
  verdict: NonNullable<CheckpointRecord["verdict"]>,
): readonly CheckpointRecord[] {
  return steps.map((step) => (step.name === name ? { ...step, verdict } : step));
}
