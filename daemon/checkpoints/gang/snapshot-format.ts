import { supports } from "../../../model/format.ts";

/** All that differs between formats when a gang takes a snapshot. An attempt keeps the format with which it was placed. */
export interface SnapshotFormat {
  /** Nodes can pin a directory that never rests, and tell of stray saves and unread checkpoints. */
  readonly canForce: boolean;
  /** Each node holds its own files, and sends a large save to its partner while storing it. Otherwise the first node collects all. */
  readonly hasParts: boolean;
  /** Repair adds the second copy. Otherwise a checkpoint with one copy could push the replicated ones out. */
  readonly acceptsOneCopy: boolean;
  readonly recordsSavedBytes: boolean;
  readonly recordsOneSave: boolean;
  readonly recordsGangWrites: boolean;
  readonly recordsMarkTime: boolean;
}

export function snapshotFormat(attempt: { readonly format?: number | undefined }): SnapshotFormat {
  return {
    canForce: supports(attempt, "snapshots"),
    hasParts: supports(attempt, "checkpointParts"),
    acceptsOneCopy: supports(attempt, "deletionGate"),
    recordsSavedBytes: supports(attempt, "savedBytes"),
    recordsOneSave: supports(attempt, "idleTimes"),
    recordsGangWrites: supports(attempt, "sharedFolder"),
    recordsMarkTime: supports(attempt, "declaredSaves"),
  };
}
