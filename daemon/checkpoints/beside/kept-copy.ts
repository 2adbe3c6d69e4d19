import { join } from "node:path";
import { CODE_FOLDER_NAME, isWithin } from "../../../launch/layout.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";

/** The job's copy of its working directory, if the snapshots of this directory keep the changes to all of it; else null. */
export function findKeptCopy({ entry, kind, attemptDir, folder }: CheckpointLocation): string | null {
  const copy = join(attemptDir, CODE_FOLDER_NAME);
  return entry.spec.keepsCopy && kind === "replicated" && isWithin(folder, copy) ? copy : null;
}
