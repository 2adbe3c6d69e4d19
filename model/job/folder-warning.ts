/** No node reports `replaced` any more, but stored jobs have it. */
export const FOLDER_WARNING_KINDS = ["unreadable", "diskFull", "replaced", "locked", "slowReads"] as const;

export type FolderWarningKind = (typeof FOLDER_WARNING_KINDS)[number];

/** Something that went wrong in a job's shared folder. `unreadable`, for a disk's error or a conflict of nodes, also fails the attempt. */
export interface FolderWarning {
  readonly kind: FolderWarningKind;
  readonly attempt: number;
  /** One line, with the file and the cure. */
  readonly text: string;
}
