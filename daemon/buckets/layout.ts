import { basename, dirname } from "node:path";
import type { BucketClient } from "./bucket-client.ts";

// docs/internals/exports.md describes the layout.

const README = `gpumesh exports a job here. The folder NAME is a complete copy if the file NAME.complete exists.
The last of those by name is the newest. NAME.files lists the files that gpumesh has written, and may delete.
NAME.manifest has their digests, times and modes, and is needed to resume.
`;
/** A reader may still fetch the one before the newest. */
const CHECKPOINTS_KEPT = 2;
const RUNS_NAMED_MAX = 10;

/** Makes the calls without which no export completes, in the same way. */
export async function checkAccess(client: BucketClient, folder: string): Promise<void> {
  // With its first write, rclone 1.60 would create a container whose name is mistyped.
  if (client.kind === "azureBlob") await client.list(folder);
  await client.write(folder, { "README.txt": README });
  await client.list(folder);
}

/** Deletes the files of older checkpoints, also of those that were never completed. The marker goes first, and the list last. */
export async function pruneCheckpoints(client: BucketClient, folder: string): Promise<void> {
  const names = await client.list(folder);
  const kept = listCheckpoints(names, "complete").slice(-CHECKPOINTS_KEPT);
  for (const copy of listCheckpoints(names, "files").filter(
    (one) => one < (kept.at(-1) ?? "") && !kept.includes(one),
  )) {
    await client.erase(folder, [`${copy}.complete`]);
    await client.erase(`${folder}/${copy}`, await client.readLines(`${folder}/${copy}.files`));
    await client.erase(folder, [`${copy}.manifest`, `${copy}.files`]);
  }
}

/** @param path of a copy, of a job's folder, or of a folder with only one of those */
export async function findCheckpoint(client: BucketClient, path: string): Promise<string> {
  if (listCheckpoints([`${basename(path)}.files`], "files").length > 0)
    return assertComplete(client, path).then(() => path);
  const names = await client.list(path);
  const newest = listCheckpoints(names, "complete").at(-1);
  if (newest !== undefined) {
    // A key may have the right to list, but not to read.
    await client.read(`${path}/${newest}.complete`);
    return `${path}/${newest}`;
  }
  const runs = names.filter((name) => /-\d+-\w{6}\/$/.test(name)).map((name) => name.slice(0, -1));
  if (runs.length === 1) return findCheckpoint(client, `${path}/${runs[0]}`);
  if (runs.length === 0) throw new Error("it has no complete checkpoint of an export");
  const named = await Promise.all(runs.slice(-RUNS_NAMED_MAX).map((run) => describeRun(client, path, run)));
  throw new Error(
    `it has the exports of ${runs.length} jobs; add the folder of one to the URL: ${named.join(", ")}`,
  );
}

async function describeRun(client: BucketClient, path: string, run: string): Promise<string> {
  const newest = listCheckpoints(await client.list(`${path}/${run}`), "complete").at(-1);
  return `${run} (${newest ?? "no checkpoint"})`;
}

/** Rejects if the copy has no marker, or has lost a file. */
export async function assertComplete(client: BucketClient, path: string): Promise<void> {
  if (!(await client.list(dirname(path))).includes(`${basename(path)}.complete`))
    throw new Error(`${basename(path)} is not complete`);
  const present = await client.listSizes(path);
  const missing = (await client.readLines(`${path}.files`)).find((file) => !present.has(file));
  if (missing !== undefined) throw new Error(`${basename(path)} lacks its file ${missing}`);
}

/** The oldest first. */
export function listCheckpoints(names: readonly string[], ending: "complete" | "files"): readonly string[] {
  return names
    .flatMap(
      (name) => new RegExp(String.raw`^(checkpoint-\d{5,}-\d{8}T\d{6}Z)\.${ending}$`).exec(name)?.[1] ?? [],
    )
    .toSorted();
}
