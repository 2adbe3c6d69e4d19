import type { JobSpec } from "./job.ts";
import { locatePath } from "./locate-path.ts";

/** Nodes go by the same rule with the expanded path, see `checkpointFolder`. */
export function isOnSharedStorage({ checkpoint, workingDirectory }: JobSpec): boolean {
  if (checkpoint === undefined) return false;
  const isRelative = locatePath(checkpoint.path) === "workingDirectory";
  const root = isRelative ? workingDirectory : checkpoint.path;
  if (root === null) return false;
  const place = locatePath(root);
  return place === "volume" || (place === "elsewhere" && checkpoint.automatic === true);
}
