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

/** Prints the inode of the regular file $2, if it lies in the folder $1 and can be read. */
const IDENTIFY_FILE = `root=$(realpath -e -- "$1") && real=$(realpath -e -- "$2") && [ "\${real#"$root"/}" != "$real" ] &&
  [ -f "$real" ] && exec <"$real" && [ "$(readlink /proc/self/fd/0)" = "$real" ] && stat -L -c %d:%i /proc/self/fd/0`;

/** The directory under the name that it would have in an uploaded copy; null unless this node serves one. */
export async function findInPlaceCheckpoint(
  { partIndex, spec }: AssignedEntry,
  { inPlace, checkpoint, user }: { inPlace: string; checkpoint: string | null; user: string | undefined },
): Promise<WrittenFolder | null> {
  // All nodes see the same directory.
  if (inPlace === "" || checkpoint === null || partIndex > 0) return null;
  if ((await files.look(checkpoint)) === null) return null;
  // A link could lead out of a container's mounts.
  if (spec.container !== undefined) {
    const { output } = await readScript('realpath -e -- "$1"', [checkpoint], user);
    if (output !== `${checkpoint}\n`) return null;
  }
  const isBelow = isWithin(checkpoint, inPlace);
  return {
    name: isBelow ? join(CODE_FOLDER_NAME, relative(inPlace, checkpoint)) : "checkpoint",
    path: checkpoint,
  };
}

/** Null unless the job's user can open this very file, and no link leads out of the folder to it. */
export async function openAsUser(
  folder: string,
  path: string,
  user: string | undefined,
): Promise<OpenFile | null> {
  // Throws for a file system that hangs, which would hold up the script.
  await files.mustAnswer(folder);
  const { output, fault } = await readScript(IDENTIFY_FILE, [folder, path], user);
  if (fault !== null) return null;
  const file = await files.open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  // Node rounds an inode of more than 53 bits.
  if (file === null || output.split(":").map(Number).join(":") === (await file.facts()).inode) return file;
  await file.close();
  return null;
}
