import { isObject } from "../../../jobfile/merge-patch.ts";
import { locatePath } from "../../../model/job/locate-path.ts";
import { note, type Cli } from "../../cli.ts";
import type { WorkingDirectory } from "./code/working-directory.ts";

type Gang = Partial<Record<"nodeCount" | "checkpoint" | "shared" | "sharedWorkingDirectory", unknown>>;

/** Tells a gang that saves, and has not chosen between the two ways, what it gets. */
export function noteSeparateDirectories(cli: Cli, job: Gang, place: WorkingDirectory): void {
  const { nodeCount = 1, checkpoint, shared = job.sharedWorkingDirectory } = job;
  const path = isObject(checkpoint) ? checkpoint["path"] : checkpoint;
  if (nodeCount === 1 || typeof path !== "string" || shared !== undefined || place.sharesByDefault) return;
  const where = locatePath(path);
  if (where === "ownFolder" || (where === "workingDirectory" && place.kind !== "there"))
    note(
      cli,
      `each node has its own ${path}, and sees no other node's files: add --shared for one folder, as most frameworks expect, or --no-shared to keep them apart`,
    );
}
