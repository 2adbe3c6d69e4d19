import { existsSync } from "node:fs";
import type { Mesh, StoredContent } from "../../../client/client.ts";
import { note, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import type { ResumeFlags } from "../common-options.ts";
import { folderOfFiles } from "../folder-of-files.ts";
import { filePath, shownPath } from "../file-path.ts";
import { nodesWithout, sendCode } from "./send-code.ts";

export interface PlaceFlags extends ResumeFlags {
  /** A path from `filePath`. */
  readonly workdir?: string;
  readonly pool?: string;
  /** Absent if the user left it to the mesh. */
  readonly upload?: boolean;
}

/** Where the command of a job starts. */
export type StartingPlace =
  /** In the present folder on a node that has it, else in the job's own: the command needs no file of it. */
  | { readonly kind: "anywhere" }
  /** In this folder, which its nodes have. */
  | { readonly kind: "there"; readonly workdir: string }
  /** In a copy that each of its nodes gets. */
  | { readonly kind: "copy"; readonly code: StoredContent };

/** Sends the folder to the mesh if the job needs it and not all nodes have it, or if the user says so. */
export async function startingPlace(
  cli: Cli,
  mesh: Mesh,
  { workdir: typed, pool, upload, checkpoint, inputsFrom }: PlaceFlags,
  words: readonly string[],
): Promise<StartingPlace> {
  const here = process.cwd();
  const workdir = typed ?? (folderOfFiles(words, here) && filePath(here));
  const folder = workdir === undefined ? here : shownPath(workdir);
  // The dot makes it false for a file.
  const isHere = existsSync(`${folder}/.`);
  if (upload ?? (checkpoint ?? inputsFrom) !== undefined) {
    if (!isHere) throw new CliError(`--upload: there is no folder ${folder} on this machine`, EXIT.usage);
    return { kind: "copy", code: await sendCode(cli, mesh, folder) };
  }
  if (workdir === undefined) return { kind: "anywhere" };
  const lacking = upload === false || !isHere ? [] : await nodesWithout(mesh, folder, pool);
  if (lacking.length === 0) return { kind: "there", workdir };
  note(cli, `${lacking.slice(0, 3).join(", ")} ${lacking.length === 1 ? "does" : "do"} not have ${folder}`);
  return { kind: "copy", code: await sendCode(cli, mesh, folder) };
}
