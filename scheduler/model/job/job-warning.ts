export const JOB_WARNING_KINDS = ["emptyVolume", "limitReached", "droppedSave", "unreadableResults"] as const;

export type JobWarningKind = (typeof JOB_WARNING_KINDS)[number];

/** Something that went wrong on a node. It changes neither the job's outcome nor whether the job is preempted. */
export interface JobWarning {
  readonly kind: JobWarningKind;
  readonly attempt: number;
  readonly node: string;
  /** One line: what happened, and the cure. It is shown after the attempt and the node. */
  readonly text: string;
}
