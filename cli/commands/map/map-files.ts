import { createWriteStream } from "node:fs";
import { rename } from "node:fs/promises";
import { extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { FAILED_ITEMS_NAME, ITEMS_STDOUT_NAME, LEFT_ITEMS_NAME } from "../../../model/job/items.ts";
import { note, requireOwnProcess, type Cli } from "../../cli.ts";
import type { JobFile, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { pathBelow, type PlacedFile } from "../job/place-files.ts";
import { describeFault, saveFiles, stateOf, type Saved, type SaveOptions } from "../job/save-files.ts";
import { listEach } from "../job/task-files.ts";
import { describeItems } from "./describe-items.ts";
import { inOrderOfIndexes, listNewestTasks, type TasksOfArray } from "../job/rerun-tasks.ts";

/** All tasks' files of these names are joined into one. */
const JOINED = new Map([
  [ITEMS_STDOUT_NAME, "the commands' stdout is"],
  [FAILED_ITEMS_NAME, "the failed items are"],
  [LEFT_ITEMS_NAME, "the unprocessed items are"],
]);
const ITEM_LISTS = new Set([`work/${FAILED_ITEMS_NAME}`, `work/${LEFT_ITEMS_NAME}`]);

export interface TaskFile extends JobFile {
  readonly jobId: number;
  /** The position of its task's first item. */
  readonly firstItem: number;
}

export interface MapFiles {
  readonly kind: "map";
  /** In the order of the items. */
  readonly list: readonly TaskFile[];
  /** All tasks have succeeded, and were listed. */
  readonly isWhole: boolean;
}

/** The outputs of the tasks that have succeeded, and all lists of failed and left items. Null if the job is no map. */
export async function listMapFiles(
  cli: Cli,
  mesh: Mesh,
  id: number,
  isByName: boolean,
): Promise<MapFiles | null> {
  const map = await mesh.job(id);
  const items = map.array?.items;
  if (!items) return null;
  requireOwnProcess(cli);
  note(cli, describeItems(items));
  const found = await listNewestTasks(cli, mesh, map, isByName);
  const tasks = inOrderOfIndexes(found).filter(
    ({ state, attempts }) =>
      state === "succeeded" ||
      (["failed", "cancelled"].includes(state) && attempts.some(({ startedAtMs }) => startedAtMs > 0)),
  );
  const { listings, isWhole } = await listEach(cli, mesh, tasks);
  const list = listings.flatMap(({ task, listing: { files } }) => {
    const origin = { jobId: task.id, firstItem: (task.member?.index ?? 0) * items.batch };
    return files
      .filter(
        (file) =>
          (ITEM_LISTS.has(file.path) && file.size > 0) || (task.state === "succeeded" && isOutput(file)),
      )
      .map((file) => ({ ...file, ...origin }));
  });
  return { kind: "map", list, isWhole: isWhole && map.state === "succeeded" && found.every(hasSucceeded) };
}

/** A map that has failed only in tasks which ran again lacks nothing. */
function hasSucceeded({ array, tasks }: TasksOfArray): boolean {
  return (
    array.state === "succeeded" ||
    tasks.every(({ state, member }) => state === "succeeded" && !member?.failedItems)
  );
}

function isOutput({ path, size }: JobFile): boolean {
  if (path.startsWith("code/")) return !path.includes("/__pycache__/");
  return path === `work/${ITEMS_STDOUT_NAME}` && size > 0;
}

/** Fetches the files as one tree. */
export async function saveMapFiles(
  cli: Cli,
  mesh: Mesh,
  id: number,
  files: readonly TaskFile[],
  options: SaveOptions,
): Promise<Saved> {
  const saved = await saveFiles(cli, mesh, id, placeOutputs(files, options.to), options);
  const paths = [...saved.paths];
  const missed = [...saved.missed];
  for (const [name, subject] of JOINED) {
    const pieces = files.filter(({ path }) => path === `work/${name}`);
    if (pieces.length === 0) continue;
    const [path, draft] = [pathBelow(options.to, name), pathBelow(options.to, `.${name}.part`)];
    try {
      await pipeline(joinFiles(mesh, pieces), createWriteStream(draft));
      await rename(draft, path);
    } catch (error) {
      const fault = `${name} was not fetched: ${describeFault(error)}`;
      missed.push(fault);
      note(cli, fault);
      continue;
    }
    paths.push(path);
    note(cli, `${subject} in ${join(options.to, name)}`);
  }
  return { paths, missed };
}

async function* joinFiles(mesh: Mesh, files: readonly TaskFile[]): AsyncGenerator<Uint8Array, void> {
  for (const file of files) yield* mesh.readJobFile(file.jobId, file);
}

/** No output replaces another: where tasks wrote the same path, each file is numbered, as map.sh does within a task. */
function placeOutputs(files: readonly TaskFile[], folder: string): readonly PlacedFile[] {
  const outputs = files.filter(({ path }) => path.startsWith("code/"));
  const byPath = Map.groupBy(outputs, ({ path }) => path.slice("code/".length));
  return [...byPath].flatMap(([path, versions]) =>
    versions.map((file) => {
      const extension = extname(path);
      const number = String(file.firstItem).padStart(6, "0");
      const numbered = `${path.slice(0, path.length - extension.length)}.${number}${extension}`;
      const isTaken = versions.length > 1 || JOINED.has(path);
      if (isTaken && !JOINED.has(path)) refuseEarlierCopy(file, folder, path, numbered);
      return { file, jobId: file.jobId, path: pathBelow(folder, isTaken ? numbered : path) };
    }),
  );
}

/** A download while only one task had written the path has stored that file without a number. A reader of both would count its items twice. */
function refuseEarlierCopy(file: TaskFile, folder: string, path: string, numbered: string): void {
  if (stateOf({ file, path: pathBelow(folder, path) }) !== "same") return;
  throw new CliError(
    `${join(folder, path)} is an earlier download of the file that is now ${numbered}: delete it, or fetch into another folder`,
    EXIT.failed,
  );
}
