import { describeChange, listChanges } from "../../model/text/setting-changes.ts";
import { note, type Cli } from "../cli.ts";

/**
 * Calls `write`, which replaces a whole record of the mesh, and says which of its earlier settings are gone.
 *
 * @param read gives the record as users may see it, without secrets; undefined if there is none
 */
export async function replaceRecord(
  cli: Cli,
  title: string,
  read: () => Promise<object | undefined>,
  write: () => Promise<void>,
): Promise<void> {
  const earlier = await read();
  await write();
  if (earlier === undefined) return;
  const lost = listChanges(earlier, await read()).filter(({ before }) => before !== undefined);
  if (lost.length > 0) note(cli, [`Note: this replaced ${title}:`, ...lost.map(describeChange)].join("\n  "));
}
