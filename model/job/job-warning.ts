/** No node reports `partialMetric` any more, but stored jobs have it. */
export const JOB_WARNING_KINDS = [
  "emptyVolume",
  "limitReached",
  "droppedSave",
  "newerSnapshot",
  "unfinishedSave",
  "namedMark",
  "unreadableResults",
  "partialMetric",
  "conflictingInputs",
  "numberedTables",
  "repeatedLines",
  "freshCopy",
  "partialCopy",
  "deletedUploads",
] as const;

export type JobWarningKind = (typeof JOB_WARNING_KINDS)[number];

/** Something that went wrong on a node. It changes neither the job's outcome nor whether the job is preempted. */
export interface JobWarning {
  readonly kind: JobWarningKind;
  readonly attempt: number;
  readonly node: string;
  /** One line: what happened, and the cure. It is shown after the attempt and the node. */
  readonly text: string;
}

/** The warning replaces an earlier one of its kind. */
export function withWarning(warnings: readonly JobWarning[], warning: JobWarning): readonly JobWarning[] {
  return [...warnings.filter(({ kind }) => kind !== warning.kind), warning];
}
