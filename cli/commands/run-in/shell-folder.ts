import { realpathSync } from "node:fs";
import { relative } from "node:path";
import { isWithin } from "../../../launch/layout.ts";
import { isInProject } from "../../../model/data/project-data.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { describeCommand } from "../../../model/job/describe-command.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { note, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { ListOptions } from "../submit/code/files-of-folder.ts";
import { isCatchAll } from "../submit/code/folder-need.ts";
import type { JobFlags } from "../submit/job-options.ts";

const OPTIONS_COMMENT = "\n# upload: ";

type UploadOptions = Pick<ListOptions, "envFiles" | "followLinks">;

export interface ShellFolder {
  /** The folder of this machine to send; null for none. */
  readonly path: string | null;
  /** Where the command starts, relative to the shell's working directory. */
  readonly subfolder: string;
}

/** The caller's folder of which the shell has a copy. Throws a usage error if the caller is in another. */
export function findShellFolder(
  cli: Cli,
  name: string,
  { workingDirectory, code, copiedFrom }: JobSpec,
  { upload }: Pick<JobFlags, "upload">,
): ShellFolder {
  const here = realpathSync(cli.cwd);
  const root = workingDirectory ?? copiedFrom;
  const isInside = root !== undefined && isWithin(here, root);
  const subfolder = isInside ? relative(root, here) : "";
  if (workingDirectory !== null && upload === true)
    throw new CliError(
      `${name} runs in place, in ${workingDirectory}, so it has no copy to update: remove --upload`,
      EXIT.usage,
    );
  if (workingDirectory !== null && upload === undefined && !isInside)
    note(cli, `${name} runs in place, in ${workingDirectory}, so no files are sent`);
  if (workingDirectory !== null || upload === false) return { path: null, subfolder };
  if (isInside && code !== undefined) return { path: root, subfolder };
  if (upload === true) return { path: here, subfolder: "" };
  if (code === undefined && isCatchAll(here)) return { path: null, subfolder: "" };
  if (code === undefined)
    throw new CliError(
      `${name} has started in an empty folder: add --upload to send ${here}, or --no-upload to send nothing`,
      EXIT.usage,
    );
  const [origin, cure] =
    root === undefined ? ["another folder", "go there"] : [root, `cd ${shellWord(root)}`];
  throw new CliError(
    `${name} has a copy of ${origin}, but you are in ${here}. First ${cure}, or add --no-upload to send nothing, or --upload to replace the copy by this folder`,
    EXIT.usage,
  );
}

/** Ends a detached shell's command. Later uploads need these options too, or they would send its env files. */
export function commentUploadOptions(
  { envFiles }: Cli,
  { followLinks }: Pick<JobFlags, "followLinks">,
): string {
  const { paths = [] } = envFiles ?? {};
  const options: UploadOptions = {
    ...(paths.length > 0 && { envFiles: paths }),
    ...(followLinks && { followLinks }),
  };
  // A job file would take `${{` for a reference.
  const json = JSON.stringify(options).replaceAll("$", String.raw`\u0024`);
  return json === "{}" ? "" : OPTIONS_COMMENT + json;
}

/** The options with which the shell's own upload was listed. */
export function readUploadOptions({ toolkit, data = [], uploadedEnvironment }: JobSpec): ListOptions {
  const [, json = "{}"] = describeCommand(toolkit).split(OPTIONS_COMMENT);
  return {
    ...(JSON.parse(json) as UploadOptions),
    dataFolders: data.filter(isInProject).map(({ path }) => path),
    except: uploadedEnvironment?.folders[0]?.path,
  };
}
