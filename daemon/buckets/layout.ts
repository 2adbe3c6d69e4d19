import { basename, dirname } from "node:path";
import type { BucketClient } from "./bucket-client.ts";

/*
 * A job's folder in a bucket has a folder for each copy, and two files beside it. `COPY.files` is written first, and lists the
 * copy's files. `COPY.complete` is written last. No copy is ever overwritten with other content, so an export that is interrupted
 * or repeated harms none, and the last marker by name is the newest complete copy.
 */

const README = `gpumesh exports a job here. The folder NAME is a complete copy if the file NAME.complete exists.
The last of those by name is the newest. NAME.files lists the files that gpumesh has written, and may delete.
`;
/** A reader may still fetch the one before the newest. */
const CHECKPOINTS_KEPT = 2;
const RUNS_NAMED_MAX = 10;

/** Proves that the credentials can write and list. */
export async function checkAccess(client: BucketClient, folder: string): Promise<void> {
  await client.write(`${folder}/README.txt`, README);
  await client.list(folder);
}

/** @param stage gives a local folder with the files; it is called only if the bucket answers and lacks the copy */
export async function exportCopy(
  client: BucketClient,
  folder: string,
  copy: string,
  stage: () => Promise<string>,
): Promise<void> {
  const names = await client.list(folder);
  if (names.includes(`${copy}.complete`)) return;
  const local = await stage();
  const earlier = listCheckpoints(names, "complete").at(-1);
  await client.write(`${folder}/${copy}.files`, await client.listLocal(local));
  await client.upload(local, `${folder}/${copy}`, earlier && `${folder}/${earlier}`);
  await client.write(`${folder}/${copy}.complete`, `${copy}\n`);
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
    await client.erase(folder, [`${copy}.files`]);
  }
}

/** @param path of a copy, of a job's folder, or of a folder with only one of those */
export async function findCheckpoint(client: BucketClient, path: string): Promise<string> {
  if (listCheckpoints([`${basename(path)}.files`], "files").length > 0)
    return assertComplete(client, path).then(() => path);
  const names = await client.list(path);
  const newest = listCheckpoints(names, "complete").at(-1);
  if (newest !== undefined) return `${path}/${newest}`;
  const runs = names.filter((name) => /-\d+-\w{6}\/$/.test(name)).map((name) => name.slice(0, -1));
  if (runs.length === 1) return findCheckpoint(client, `${path}/${runs[0]}`);
  throw new Error(
    runs.length === 0
      ? "it has no complete checkpoint of an export"
      : `it has the exports of ${runs.length} jobs; add the folder of one to the URL: ${runs.slice(-RUNS_NAMED_MAX).join(", ")}`,
  );
}

/** Rejects if the copy has lost a file before or during the download. */
export async function importCheckpoint(client: BucketClient, path: string, to: string): Promise<void> {
  await client.download(path, to);
  await assertComplete(client, path);
}

async function assertComplete(client: BucketClient, path: string): Promise<void> {
  if (!(await client.list(dirname(path))).includes(`${basename(path)}.complete`))
    throw new Error(`${basename(path)} is not complete`);
  const present = new Set(await client.list(path, true));
  const missing = (await client.readLines(`${path}.files`)).find((file) => !present.has(file));
  if (missing !== undefined) throw new Error(`${basename(path)} lacks its file ${missing}`);
}

/** The oldest first. */
function listCheckpoints(names: readonly string[], ending: "complete" | "files"): readonly string[] {
  return names
    .flatMap(
      (name) => new RegExp(String.raw`^(checkpoint-\d{5,}-\d{8}T\d{6}Z)\.${ending}$`).exec(name)?.[1] ?? [],
    )
    .toSorted();
}
