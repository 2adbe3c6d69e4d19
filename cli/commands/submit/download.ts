import { join } from "node:path";
import { given } from "../../../scheduler/model/defined.ts";
import { shellWord } from "../../../scheduler/model/text/shell-word.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Mesh } from "../../client/client.ts";
import { note, requireOwnProcess, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { another } from "./common-options.ts";
import type { JobOption } from "./declare-options.ts";

export interface DownloadFlags {
  readonly download?: readonly string[];
  readonly downloadTo?: string;
}

export const DOWNLOAD_OPTIONS: readonly JobOption[] = [
  {
    flags: "--download <path>",
    help: "fetch this file or folder when the job has ended, even if it failed; may be repeated",
    heading: "Data and results",
    sets: [],
    parse: another,
  },
  {
    flags: "--download-to <folder>",
    help: "where downloads go (default: job-ID)",
    heading: "Data and results",
    sets: [],
  },
];

/**
 * Call it before the submit.
 *
 * @param cure how to make the command wait; null if it does
 */
export function checkDownload(cli: Cli, { download, downloadTo }: DownloadFlags, cure: string | null): void {
  if (download === undefined) {
    if (downloadTo === undefined) return;
    throw new CliError("--download-to needs a path to fetch: add --download PATH", EXIT.usage);
  }
  if (cure !== null)
    throw new CliError(
      `--download needs a command that waits for a batch job: ${cure}, or fetch the files later with gpumesh job files get`,
      EXIT.usage,
    );
  requireOwnProcess(cli);
}

/** Fetches the paths of `--download` from jobs that were waited for. Returns their exit code, or else that of the download. */
export async function downloadResults(
  cli: Cli,
  mesh: Mesh,
  ids: readonly number[],
  { download: paths, downloadTo }: DownloadFlags,
  exitCode: number,
): Promise<number> {
  if (paths === undefined) return exitCode;
  const { fetchExisting } = await import("../job/files.ts");
  const missing = new Set(paths);
  let isWhole = true;
  for (const id of ids) {
    const to = given(downloadTo, (folder) => (ids.length > 1 ? join(folder, `job-${id}`) : folder));
    try {
      if (exitCode === EXIT.interrupted) throw new CliError("the job was interrupted", exitCode);
      const fetched = await fetchExisting(cli, mesh, id, paths, to);
      for (const path of fetched.found) missing.delete(path);
      isWhole &&= fetched.isWhole;
    } catch (error) {
      const words = [...paths, ...(to === undefined ? [] : ["--to", to])].map(shellWord).join(" ");
      note(cli, `--download: ${errorMessage(error)}`);
      note(cli, `To fetch the files: gpumesh job files get ${id} ${words}`);
      missing.clear();
      isWhole = false;
    }
  }
  const lack = ids.length > 1 ? `jobs ${ids.join(", ")} have` : `job ${ids[0]} has`;
  for (const path of missing)
    note(cli, `--download: ${lack} no file ${path}; to list the files: gpumesh job files ${ids[0]}`);
  return exitCode || (isWhole && missing.size === 0 ? EXIT.ok : EXIT.failed);
}
