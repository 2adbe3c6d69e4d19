import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { systemPath } from "../executor/processes/system-programs.ts";

/** In a child process, because the folder may have a million files. */
export async function removeFolder(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  const options = { env: { PATH: systemPath } };
  // Only root can remove files from a read-only folder.
  if (process.getuid?.() !== 0) await promisify(execFile)("chmod", ["-R", "u+w", folder], options);
  await promisify(execFile)("rm", ["-rf", folder], options);
}
