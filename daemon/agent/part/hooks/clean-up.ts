import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "../../../../runtime/logger.ts";
import { CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import { runScript } from "./run-script.ts";

/**
 * Leaves what the job has written into its copy of a folder, and its mark. Removing a hard link changes the ctime of the file's other
 * names, so sort holds these back until all are listed.
 */
const SCRIPT = `rm -rf "$1" 2>/dev/null || { find "$1" -xdev -type d ! -perm -700 -exec chmod u+rwx {} \\; ; rm -rf "$1"; }
[ ! -e "$3" ] || find "$2" ! -type d ! -cnewer "$3" \\( -links +1 -print0 -o -delete \\) | sort -z | xargs -0r rm -f
[ ! -d "$2" ] || find "$2" -mindepth 1 -type d -empty -delete`;

/**
 * Removes what nobody needs of an attempt that has ended: its temporary files, and the files that came with the job. What
 * the job has written elsewhere may be the only copy, and stays. Works as the job's user, like the job itself.
 */
export async function cleanUp(
  attemptDir: string,
  tmpName: string,
  user: string | undefined,
  log: Logger,
): Promise<void> {
  const code = join(attemptDir, CODE_FOLDER_NAME);
  const tmp = join(attemptDir, tmpName);
  if (!existsSync(unpackedMark(code)) && namesIn(tmp).length === 0) return;
  const fault = await runScript(SCRIPT, [tmp, code, unpackedMark(code)], user);
  if (fault !== null) log(`cannot clean up ${attemptDir}: ${fault}`, "warn");
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
