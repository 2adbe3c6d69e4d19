import { stat } from "node:fs/promises";
import { join } from "node:path";
import { ifExists } from "../../runtime/if-exists.ts";
import { listNames } from "../../runtime/list-names.ts";

/** The time (Unix ms) at which each entry of the folder was last written or touched. */
export async function readLastUses(folder: string): Promise<Map<string, number>> {
  const uses = new Map<string, number>();
  for (const name of await listNames(folder)) {
    const found = await ifExists(stat(join(folder, name)));
    if (found !== null) uses.set(name, found.mtimeMs);
  }
  return uses;
}
