import type { CheckpointRecord, SaveHold } from "../model/job/checkpoint.ts";
import { declaredTime, isDeclared, findMarking } from "../model/job/declared-saves.ts";
import type { JobRecord, JobSummary } from "../model/job/job.ts";
import { findCheckpointFolder, formatJobSource } from "../model/data/job-source.ts";
import { defined } from "../model/defined.ts";
import { formatJobNumber } from "../model/job/advised-commands.ts";

/*
 * The declared saves of a job are numbered from 1 over all its attempts, so that a loop can take each of them once. A job keeps
 * only its newest checkpoints, so such a loop holds those that it has yet to take.
 */

/** A hold keeps no more saves, because each takes the disks of two nodes. */
export const HELD_SAVES_MAX = 10;
/** A save that `job wait` has named, and those after it, stay at least so long. */
export const HOLD_MS = 10 * 60_000;

/** The checkpoint with its number, and the job's count of declared saves. Only a save's first snapshot gets one: that a later one holds the same save is a guess. */
export function numberSave(
  { steps = [], declaredSaves = 0 }: Pick<JobRecord, "steps" | "declaredSaves">,
  step: CheckpointRecord,
): { readonly step: CheckpointRecord; readonly count: Pick<JobRecord, "declaredSaves"> } {
  if (!isReadableSave(step) || (step.declaredBy === "success" && !step.hasNewWeights))
    return { step, count: {} };
  const same = steps
    .filter(isReadableSave)
    .findLast((known) => known.name === step.name || declaredTime(known) === declaredTime(step));
  if (same === undefined)
    return { step: { ...step, saveNumber: declaredSaves + 1 }, count: { declaredSaves: declaredSaves + 1 } };
  const { saveNumber } = steps.find(({ name }) => name === step.name) ?? {};
  return { step: saveNumber === undefined ? step : { ...step, saveNumber }, count: {} };
}

/** Whether other jobs can read it as a whole save. */
export function isReadableSave(step: CheckpointRecord): boolean {
  return isDeclared(step) && step.snapshot !== undefined && step.gang?.split === undefined;
}

/** The numbered saves from `from` on, the oldest first. */
export function listSaves(steps: readonly CheckpointRecord[], from: number): readonly CheckpointRecord[] {
  return steps
    .filter(({ saveNumber = 0 }) => saveNumber >= from)
    .toSorted((a, b) => (a.saveNumber ?? 0) - (b.saveNumber ?? 0));
}

/** The save as `--data` takes it. It is the folder of its named mark, or else the checkpoint directory. */
export function nameSave(job: JobRecord, { saveNumber, markPath = "" }: CheckpointRecord): string {
  const folder = `${findCheckpointFolder(job.spec) ?? ""}/${markPath.replace(/[^/]*$/, "")}`;
  return formatJobSource({ job: formatJobNumber(job), folder, ...defined({ checkpoint: saveNumber }) });
}

export function listHeldSaves(
  steps: readonly CheckpointRecord[],
  holds: readonly SaveHold[] = [],
): readonly CheckpointRecord[] {
  return listSaves(steps, Math.min(...holds.map(({ from }) => from))).slice(-HELD_SAVES_MAX);
}

/** Whether the saves from `from` on stay until that time. */
export function isHeld(holds: readonly SaveHold[] = [], { from, until }: SaveHold): boolean {
  return holds.some((hold) => hold.from <= from && hold.until >= until);
}

/** Of too many holds, the one that begins first becomes part of the next. */
export function withHold(job: JobRecord, hold: SaveHold): JobRecord {
  if (isHeld(job.saveHolds, hold)) return job;
  const all = [...(job.saveHolds ?? []).filter((old) => !isHeld([hold], old)), hold];
  const [first = hold, second = hold, ...rest] = all.toSorted((a, b) => a.from - b.from);
  const joined = { from: first.from, until: second.until };
  return { ...job, saveHolds: all.length > HELD_SAVES_MAX ? [joined, ...rest] : all };
}

/** @param now Unix ms */
export function withoutExpiredHolds(job: JobRecord, now: number): JobRecord {
  const { saveHolds = [], ...rest } = job;
  const left = saveHolds.filter(({ until }) => until > now);
  return left.length === 0 ? rest : { ...rest, saveHolds: left };
}

/** Whether the job marks its saves or has promised to, and may have ended inside one. Without marks, its newest files may be far ahead of any declared save. */
export function mayEndInSave({ state, steps }: JobSummary, promisesMarks = false): boolean {
  const marking = findMarking(steps);
  return state.kind !== "succeeded" && (marking === undefined ? promisesMarks : marking === "active");
}
