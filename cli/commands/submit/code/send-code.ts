import { globSync, realpathSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import type { Mesh } from "../../../client/client.ts";
import { note, requireOwnProcess, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import type { FolderFile } from "./files-of-folder.ts";
import type { ProjectData } from "../../../../scheduler/model/data/project-data.ts";
import { shellWord } from "../../../../scheduler/model/text/shell-word.ts";
import { PendingUpload } from "../pending-upload.ts";
import { needsRestore } from "../resume-from.ts";
import { locatePath } from "../../../../scheduler/model/job/locate-path.ts";
import { mayBeSave, WEIGHTS } from "../../../../transfer/save-names.ts";

const GIB_MAX = 1;
export const BYTES_MAX = GIB_MAX * 1024 ** 3;
const LARGEST_NAMED = 5;
/** Shards have names such as `rank1.pt`, `pp_rank_1`, `__1_0.distcp` and `model-00001-of-00002.safetensors`. */
const SHARD_OR_STEP = /((?:rank|shard|__)[_-]?\d+|\d+-of-\d+)|\d+/g;

export interface CodeRequest {
  /** The directory of an automatic checkpoint. */
  readonly checkpoint: string | undefined;
  /** As in a job file. */
  readonly resumeFrom?: unknown;
  readonly followLinks: boolean;
  /** The prefix of an environment that is uploaded by itself. */
  readonly environment?: string | undefined;
  /** Files that are uploaded by themselves. */
  readonly without?: ReadonlySet<string>;
  /** Data sets take the place of these folders. */
  readonly data: readonly ProjectData[];
  /** The paths that the job's commands name. */
  readonly named: readonly string[];
}

/** Lists the files of the folder for one job. Their upload says what it does. */
export async function prepareCode(
  cli: Cli,
  mesh: Mesh,
  folder: string,
  { checkpoint, resumeFrom, followLinks, named, environment, without, data }: CodeRequest,
): Promise<PendingUpload> {
  requireOwnProcess(cli);
  const { storeFolder } = await import("./legacy/store-tar.ts");
  const { listWithProgress, storeTree } = await import("./store-folder.ts");
  const listing = listWithProgress(cli, folder, {
    followLinks,
    named,
    without,
    dataFolders: data.map(({ path }) => path),
    except: environment && realpathSync(environment),
    bytesMax: BYTES_MAX,
  });
  const { files, bytes } = listing;
  if (bytes > BYTES_MAX) throw tooLarge(folder, files);
  const savesInCopy = checkpoint !== undefined && locatePath(checkpoint) === "workingDirectory";
  if (savesInCopy && resumeFrom !== undefined && !(await needsRestore(mesh, resumeFrom)))
    requireUploadedSave(folder, checkpoint, files);
  return new PendingUpload(() => async () => {
    const { content, amount, sent } = (await mesh.takesCodeTrees())
      ? await storeTree(cli, mesh, folder, listing, { isCode: true })
      : await storeFolder(cli, mesh, folder, listing);
    note(
      cli,
      `the job runs on a copy of ${folder} (${amount}): ${sent ?? "nothing has changed since it was last sent"}`,
    );
    if (
      checkpoint !== undefined &&
      files.some(({ type, path }) => type !== "directory" && path.startsWith(join(checkpoint, "/")))
    )
      note(
        cli,
        `your local folder ${checkpoint} is uploaded with the code, so the job may resume from its files; to start from scratch, add ${join("/", checkpoint)} to .gpumeshignore`,
      );
    return content;
  });
}

/** Nothing restores a checkpoint from shared storage, so a job on a copy has only that of its upload. */
function requireUploadedSave(folder: string, checkpoint: string, files: readonly FolderFile[]): void {
  const uploaded = new Set(files.filter(({ type }) => type !== "directory").map(({ path }) => path));
  const saves = globSync("**", { cwd: join(folder, checkpoint), withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .filter(mayBeSave)
    .map((path) => ({ path, stats: statSync(join(folder, path)) }));
  const largestBytes = saves.reduce((most, { stats }) => Math.max(most, stats.size), 0);
  // Some frameworks' weights have no known ending, but settings are much smaller.
  const weights = saves.filter(({ path, stats }) => WEIGHTS.test(path) || stats.size >= largestBytes / 2);
  const oldestFirst = weights.toSorted((one, other) => one.stats.mtimeMs - other.stats.mtimeMs);
  const byTime = oldestFirst.map(({ path }) => path);
  // A copy may have lost the files' times.
  const byStep = byTime.toSorted(new Intl.Collator("en", { numeric: true }).compare);
  const needed = [byTime, byStep].flatMap(lastOfEachSeries);
  const missing = needed.find((path) => !uploaded.has(path));
  if (weights.length > 0 && missing === undefined) return;
  const lines = [
    `cannot resume on a copy of ${folder}: the checkpoint is on shared storage, and the upload lacks ${missing ?? `a save in ${checkpoint}`}.`,
    "To continue on shared storage, give that directory's absolute path both to --checkpoint and to your program.",
    `Or put the checkpoint into ${checkpoint}, and remove it from .gitignore and .gpumeshignore.`,
  ];
  throw new CliError(lines.join("\n"), EXIT.failed);
}

/** Paths that differ only in their numbers are steps of one series, unless the number is that of a shard. */
function lastOfEachSeries(paths: readonly string[]): readonly string[] {
  const seriesOf = (path: string): string =>
    path.replaceAll(SHARD_OR_STEP, (_, shard: string | undefined) => shard ?? "0");
  return [...new Map(paths.map((path) => [seriesOf(path), path])).values()];
}

function tooLarge(folder: string, files: readonly FolderFile[]): CliError {
  const largest = files
    .toSorted((one, other) => other.size - one.size)
    .slice(0, LARGEST_NAMED)
    .map(({ path, size }) => `  ${formatBytes(size)}  ${path}`);
  const lines = [
    `${folder} has more than ${GIB_MAX} GiB of files, the limit of an upload. The largest files found so far:`,
    ...largest,
    `To send a folder or file as a data set, which has no such limit, give --data ${shellWord(`./${findLargeEntry(files) ?? "FOLDER"}`)}.`,
    "Or leave files out with .gitignore or .gpumeshignore, or give --no-upload if the nodes have the folder.",
  ];
  return new CliError(lines.join("\n"), EXIT.failed);
}

/** A top-level folder or file that takes more than half of the limit. */
function findLargeEntry(files: readonly FolderFile[]): string | undefined {
  const sizes = new Map<string, number>();
  for (const { path, size } of files) {
    const [top = ""] = path.split("/", 1);
    sizes.set(top, (sizes.get(top) ?? 0) + size);
  }
  return sizes.entries().find(([, size]) => size > BYTES_MAX / 2)?.[0];
}
