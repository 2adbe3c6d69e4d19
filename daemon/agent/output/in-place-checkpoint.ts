import { constants } from "node:fs";
import { join, relative } from "node:path";
import { CODE_FOLDER_NAME, isWithin } from "../../../launch/layout.ts";
import type { WrittenFolder } from "../../artifacts/results/made-results.ts";
import { files, type OpenFile } from "../../guarded-fs/files.ts";
import type { AssignedEntry } from "../ledger.ts";
import { readScript } from "../part/hooks/run-script.ts";

/*
 * The checkpoint directory of a job that runs in place. It is served as the job's user sees it, and is no result: the mesh
 * never copies, exports or deletes it.
 */

/** Sets `root` to the real path of the folder $1. Unless $2 is empty, no link may lead there: it could leave a container's mounts. */
const RESOLVE_ROOT = `root=$(realpath -e -- "$1") && { [ -z "$2" ] || [ "$root" = "$1" ]; }`;
/** Prints the inode of the regular file $3, if it lies in that folder and can be read. */
const IDENTIFY_FILE = `${RESOLVE_ROOT} && real=$(realpath -e -- "$3") && [ "\${real#"$root"/}" != "$real" ] &&
  [ -f "$real" ] && exec <"$real" && [ "$(readlink /proc/self/fd/0)" = "$real" ] && stat -L -c %d:%i /proc/self/fd/0`;

export interface InPlaceCheckpoint extends WrittenFolder {
  readonly isInContainer: boolean;
}

/** The directory under the name that it would have in an uploaded copy; null unless this node serves one. It may not exist. */
export function findInPlaceCheckpoint(
  { partIndex, spec }: AssignedEntry,
  { inPlace, checkpoint }: { inPlace: string; checkpoint: string | null },
): InPlaceCheckpoint | null {
  // All nodes see the same directory.
  if (inPlace === "" || checkpoint === null || partIndex > 0) return null;
  const isBelow = isWithin(checkpoint, inPlace);
  return {
    name: isBelow ? join(CODE_FOLDER_NAME, relative(inPlace, checkpoint)) : "checkpoint",
    path: checkpoint,
    isInContainer: spec.container !== undefined,
  };
}

async function runInFolder(folder: InPlaceCheckpoint, script: string, user: string | undefined, path = "") {
  // Throws for a file system that hangs, which would hold up the script.
  await files.mustAnswer(folder.path);
  return readScript(script, [folder.path, folder.isInContainer ? "strict" : "", path], user);
}

/** Whether the job's user finds a directory there. */
export async function isReachable(folder: InPlaceCheckpoint, user: string | undefined): Promise<boolean> {
  return (await runInFolder(folder, `${RESOLVE_ROOT} && [ -d "$root" ]`, user)).fault === null;
}

/** Null unless the job's user can open this very file, and no link leads out of the folder to it. */
export async function openAsUser(
  folder: InPlaceCheckpoint,
  path: string,
  user: string | undefined,
): Promise<OpenFile | null> {
  const { output, fault } = await runInFolder(folder, IDENTIFY_FILE, user, path);
  if (fault !== null) return null;
  const file = await files.open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  // Node rounds an inode of more than 53 bits.
  if (file === null || output.split(":").map(Number).join(":") === (await file.facts()).inode) return file;
  await file.close();
  return null;
}
