import { existsSync, lstatSync, readdirSync, readlinkSync } from "node:fs";
import type { Mesh, SubmitOptions } from "../../../client/client.ts";
import { note, requireOwnProcess, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import type { FolderFile, Listing } from "../code/files-of-folder.ts";
import type { PlaceRequest, WorkingDirectory } from "../code/working-directory.ts";
import { shownPath } from "../file-path.ts";
import { planUpload, type JobCode, type PlannedFolder } from "./plan-upload.ts";
import { activeEnvironment, type PythonEnvironment } from "./python-environment.ts";
import { PendingUpload } from "../pending-upload.ts";

/**
 * The environment that `--upload-env` sends. Throws a CliError if there is none that the job could use.
 *
 * @param takesEnvironment the job has neither an image nor a setup
 */
export function environmentToUpload(cli: Cli, takesEnvironment: boolean): PythonEnvironment {
  const refusal = (why: string): CliError => new CliError(`--upload-env: ${why}`, EXIT.usage);
  if (!takesEnvironment)
    throw refusal(
      "a job with --image or --setup has its own environment: leave out either that option or --upload-env",
    );
  if (process.platform !== "linux")
    throw refusal("the nodes run Linux, and this machine does not: use --setup");
  const active = activeEnvironment(cli);
  if (active === null || !existsSync(active.prefix))
    throw refusal("no conda environment or venv is active: activate one, or use --setup");
  requireOwnProcess(cli);
  return active;
}

/** The caller's folder in which the job starts; null if it starts in none. */
export function findJobCode(
  { cwd }: Cli,
  { workdir }: PlaceRequest,
  { kind }: WorkingDirectory,
): JobCode | null {
  if (kind === "anywhere" || kind === "empty") return null;
  return { folder: workdir === undefined ? cwd : shownPath(workdir), isCopy: kind === "copy" };
}

/** The pending uploads of the environment, and of the folders that it needs. Each says what it sends. */
export async function prepareEnvironment(
  cli: Cli,
  mesh: Mesh,
  pythonEnvironment: PythonEnvironment,
  code: JobCode | null,
): Promise<Pick<SubmitOptions, "pythonEnvironment" | "uploadedEnvironment">> {
  const { storeTree } = await import("../code/store-folder.ts");
  const plan = planUpload(pythonEnvironment, code);
  const folders = [];
  for (const planned of plan.folders) {
    const { folder, paths } = planned;
    const upload = new PendingUpload(() => {
      const listing = listFolder(planned);
      return async () => {
        const { content, amount, sent } = await storeTree(cli, mesh, folder, listing, { isPrivate: true });
        note(
          cli,
          `the job's nodes get ${folder} (${amount}): ${sent ?? "nothing has changed since it was last sent"}`,
        );
        return content;
      };
    });
    folders.push(...paths.map((path) => ({ path, content: upload })));
  }
  const importPaths = [...plan.importPaths];
  const submittedFrom = cli.cwd;
  return {
    pythonEnvironment,
    uploadedEnvironment: { architecture: process.arch, folders, importPaths, submittedFrom },
  };
}

/** Unlike code, an environment has no ignore rules, and its links stay as they are. */
function listFolder({ folder, except }: PlannedFolder): Listing {
  const files: FolderFile[] = [];
  function walk(path: string): void {
    if (except.includes(path)) return;
    const onDisk = `${folder}/${path}`;
    const found = lstatSync(onDisk);
    const { mode, size } = found;
    if (found.isFile()) files.push({ path, mode, size, type: "file" });
    else if (found.isSymbolicLink())
      files.push({ path, mode, size: 0, type: "symlink", target: readlinkSync(onDisk) });
    else if (found.isDirectory()) {
      const names = readdirSync(onDisk).toSorted();
      if (names.length === 0 && path !== "") files.push({ path, mode, size: 0, type: "directory" });
      for (const name of names) walk(path === "" ? name : `${path}/${name}`);
    }
  }
  try {
    walk("");
    return { files, bytes: files.reduce((sum, { size }) => sum + size, 0), warnings: new Set() };
  } catch (error) {
    throw new CliError(
      `--upload-env: the files of ${folder} cannot be listed: ${(error as Error).message}`,
      EXIT.failed,
    );
  }
}
