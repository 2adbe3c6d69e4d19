import { readFileSync } from "node:fs";
import { z } from "zod";
import { SetupError } from "./data-folder.ts";

/** The version of the running program. */
export const VERSION = installedVersion();

/** The version in package.json now. It differs from VERSION if the files were replaced after this program started. */
function installedVersion(): string {
  const text = readFileSync(new URL("../../package.json", import.meta.url), "utf8");
  return z.object({ version: z.string() }).parse(JSON.parse(text)).version;
}

/**
 * Throws a SetupError if the installed files have another version, because one process must not mix modules of two
 * versions.
 */
export function refuseOtherVersion(): void {
  const installed = installedVersion();
  if (installed === VERSION) return;
  const files = `its installed files now have version ${installed}, not ${VERSION}`;
  throw new SetupError(`this daemon cannot become a raft member: ${files}. Restart it`);
}
