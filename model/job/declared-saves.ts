/**
 * A save is declared or guessed. Declared is a mark, what a job with `savesOnNotice` wrote between SIGTERM and its own exit, and
 * the last snapshot of a job that has succeeded.
 * A guess may choose the moment of a snapshot, and rank the victims of priority. It never stops a job, nor counts as saved work.
 */
import { isMarked, type CheckpointRecord, type Marking } from "./checkpoint.ts";
import { findFolderInPlace } from "./in-place.ts";
import type { JobRecord, JobSpec } from "./job.ts";
import { declaresSaveOnNotice } from "./saves-on-notice.ts";
import { isOnSharedStorage } from "./shared-storage.ts";

/** A job is at its mark for this long. */
export const AT_MARK_MS = 10_000;
/** A job that does not save on notice is preempted only this shortly after a mark. */
export const UNSAVED_MS_MAX = 300_000;
/** The same for a mark that came after the job that preempts it was submitted. */
export const UNSAVED_DURING_WAIT_MS_MAX = 1_200_000;

/** Up to when (Unix ms) the checkpoint has the job's work, by the job's own word; undefined for a guessed one. */
export function declaredTime({ declaredAt, snapshot, at }: CheckpointRecord): number | undefined {
  return declaredAt ?? (snapshot?.kind === "marked" ? at : undefined);
}

export function isDeclared(step: CheckpointRecord): boolean {
  return declaredTime(step) !== undefined;
}

/** Whether the job resumes from an older checkpoint than this one, because it marks its saves and this may hold half of one. */
export function isPassedOver(step: CheckpointRecord): boolean {
  return step.marking === "active" && step.snapshot !== undefined && !isDeclared(step);
}

/** The state of the job's own marks; undefined if it has never marked. */
export function findMarking(steps: readonly CheckpointRecord[] = []): Marking | undefined {
  const labelled = steps.filter((step) => step.attempt > 0 && (isMarked(step) || step.marking !== undefined));
  const newest = labelled.toSorted(compareAges).at(-1);
  return newest && (isMarked(newest) ? "active" : newest.marking);
}

/** Negative if the first was taken before the second. */
export function compareAges(one: CheckpointRecord, other: CheckpointRecord): number {
  const generations = (one.snapshot?.generation ?? 0) - (other.snapshot?.generation ?? 0);
  return one.attempt - other.attempt || generations || one.at - other.at;
}

/** When (Unix ms) the job's newest attempt last made a declared save; undefined if it has made none. */
export function lastDeclaredAt({ attempts, steps, mark }: JobRecord): number | undefined {
  const step = steps?.findLast((one) => one.attempt === attempts && isDeclared(one));
  if (step !== undefined) return declaredTime(step);
  return mark?.attempt === attempts ? mark.at : undefined;
}

/** Whether the job has said that it resumes: in its job file, or by a mark of any attempt. A checkpoint directory does not say so. */
export function saysItResumes({ spec, steps, mark }: JobRecord): boolean {
  if (promisesSaves(spec) || mark !== undefined) return true;
  // Attempt 0 stands for another job, which may have run another program.
  const isOwnWord = (step: CheckpointRecord): boolean =>
    step.attempt > 0 && isDeclared(step) && step.declaredBy !== "success";
  return steps?.some(isOwnWord) === true || findMarking(steps) !== undefined;
}

/**
 * Whether the job has said that it resumes, but its next attempt may lack that save: it begins in a new working directory, and
 * gets only a checkpoint directory back. Nobody sees whether the program saves elsewhere.
 */
export function dropsSaves(job: JobRecord): boolean {
  return job.spec.checkpoint === undefined && saysItResumes(job) && findFolderInPlace(job.spec) === null;
}

/** Whether the job file promises a save at SIGTERM, or the mark file. */
export function promisesSaves(spec: JobSpec): boolean {
  return declaresSaveOnNotice(spec) || (spec.checkpoint !== undefined && spec.checkpoint.automatic !== true);
}

/** Whether the mesh takes snapshots of the job's checkpoint directory, and so can go back to an earlier save. */
export function takesSnapshots(spec: JobSpec): boolean {
  return spec.checkpoint !== undefined && !isOnSharedStorage(spec);
}

/** Whether a stop inside a save could destroy the job's only checkpoint. */
export function stopsOnlyAtMark(spec: JobSpec): boolean {
  return !declaresSaveOnNotice(spec) && !takesSnapshots(spec);
}
