/** A partial copy has a checkpoint's directory without the files beside it. Only a job that resumes another begins from one. */
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { isDeclared } from "../model/job/declared-saves.ts";
import type { JobSpec } from "../model/job/job.ts";
import { classifySave } from "../model/job/saves.ts";
import { locatedCheckpoint } from "./artifacts/holders.ts";
import { isUsable } from "./resume-choice.ts";
import type { StateView } from "./state-view.ts";

/**
 * The newest partial copy as a checkpoint of its own. Undefined while a whole one can be restored that is as new, or holds a finished save.
 *
 * @param steps the oldest first
 */
export function choosePartialCopy(
  view: Pick<StateView, "nodes" | "files" | "mesh">,
  steps: readonly CheckpointRecord[],
): CheckpointRecord | undefined {
  const isThere = (step: CheckpointRecord): boolean => isUsable(view, locatedCheckpoint(view, step));
  const partials = steps.map(({ directoryParts: parts, ...step }) => parts && { ...step, parts });
  const newest = partials.findLastIndex((partial) => partial !== undefined && isThere(partial));
  const isBetter = (step: CheckpointRecord, at: number): boolean =>
    at >= newest || isDeclared(step) || classifySave(step) === "finished";
  const partial = partials[newest];
  if (partial === undefined || steps.some((step, at) => isBetter(step, at) && isThere(step)))
    return undefined;
  return { ...partial, isPartial: true };
}

/** The warning for a job that begins from one. */
export function describePartialCopy({ checkpoint, resumes }: JobSpec): string {
  return `the job resumes without the files beside ${checkpoint?.path}, because their only copy was on a lost node. If it needs them, cancel it, and resume job ${resumes?.job} once that node is back`;
}
