import { basename, dirname } from "node:path";
import { errorMessage } from "../../runtime/errors.ts";
import { bucketUrl } from "../../model/job/export.ts";
import type { Volume } from "../../model/job/volume.ts";
import type { BucketClient } from "./bucket-client.ts";
import {
  findKind,
  findPrunable,
  findResumed,
  isCheckpointName,
  listCheckpoints,
  listWritten,
  MARKERS,
  type Marker,
} from "./checkpoint-order.ts";

// docs/internals/exports.md describes the layout.

const README = `gpumesh exports a job here. The folder NAME is a complete copy if the file NAME.complete exists.
The last of those by name is the one to use. For results, that file also says how the job ended.
A checkpoint with NAME.forced may hold half a save, and one with NAME.small only settings.
NAME.files lists the files that gpumesh has written, and may delete.
NAME.manifest has their digests, times and modes, and is needed to resume.
`;
const RUNS_NAMED_MAX = 10;
/** One checkpoint may be locked. After so many, the key probably may not delete at all. */
const REFUSALS_MAX = 3;

/** Makes the calls without which no export completes, in the same way. */
export async function checkAccess(client: BucketClient, folder: string): Promise<void> {
  // With its first write, rclone 1.60 would create a container whose name is mistyped.
  if (client.kind === "azureBlob") await client.list(folder);
  await client.write(folder, { "README.txt": README });
  await client.list(folder);
}

/** Deletes the files of older checkpoints, also of those that were never completed. The markers go first, and the list last. */
export async function pruneCheckpoints(client: BucketClient, folder: string): Promise<void> {
  const refusals: string[] = [];
  for (const { name, markers } of findPrunable(listCheckpoints(await client.list(folder))))
    try {
      for (const marker of markers) await client.erase(folder, [`${name}.${marker}`]);
      await client.erase(`${folder}/${name}`, await client.readLines(`${folder}/${name}.files`));
      await client.erase(folder, [`${name}.manifest`, `${name}.files`]);
    } catch (error) {
      refusals.push(`${name}: ${errorMessage(error)}`);
      if (refusals.length === REFUSALS_MAX) break;
    }
  if (refusals.length > 0) throw new Error(refusals.join("; "));
}

export interface FoundCheckpoint {
  readonly path: string;
  readonly isForced: boolean;
  /** The path of a newer copy that may hold no finished save. */
  readonly passedOver?: string;
}

/** @param path of a copy, of a job's folder, or of a folder with only one of those */
export async function findCheckpoint(client: BucketClient, path: string): Promise<FoundCheckpoint> {
  if (isCheckpointName(basename(path))) {
    const markers = await assertComplete(client, path);
    return { path, isForced: markers.includes("forced") };
  }
  const names = await client.list(path);
  const written = listWritten(listCheckpoints(names));
  const resumed = findResumed(written);
  if (resumed !== undefined) {
    // A key may have the right to list, but not to read.
    await client.read(`${path}/${resumed.name}.complete`);
    const newest = written.at(-1);
    return {
      path: `${path}/${resumed.name}`,
      isForced: findKind(resumed) === "forced",
      ...(newest !== resumed && { passedOver: `${path}/${newest?.name}` }),
    };
  }
  const runs = names.filter((name) => /-\d+-\w{6}\/$/.test(name)).map((name) => name.slice(0, -1));
  if (runs.length === 1) return findCheckpoint(client, `${path}/${runs[0]}`);
  if (runs.length === 0) throw new Error("it has no complete checkpoint of an export");
  const named = await Promise.all(runs.slice(-RUNS_NAMED_MAX).map((run) => describeRun(client, path, run)));
  throw new Error(
    `it has the exports of ${runs.length} jobs; add the folder of one to the URL: ${named.join(", ")}`,
  );
}

/** For the user who resumes from it; empty if it is the newest copy, and not forced. */
export function warnOfResume(bucket: Volume, { path, isForced, passedOver }: FoundCheckpoint): string {
  if (isForced)
    return `${basename(path)} was taken while the job was writing, and may hold half a save: check what the program loads`;
  if (passedOver === undefined) return "";
  const url = bucketUrl({ ...bucket, source: passedOver });
  return `the job resumes from ${basename(path)}, the last finished save. A newer snapshot may hold half a save; to use it anyway: --resume-from ${url}`;
}

async function describeRun(client: BucketClient, path: string, run: string): Promise<string> {
  const resumed = findResumed(listCheckpoints(await client.list(`${path}/${run}`)));
  return `${run} (${resumed?.name ?? "no checkpoint"})`;
}

/** Rejects if the copy has no marker, or has lost a file. Returns its markers. */
export async function assertComplete(client: BucketClient, path: string): Promise<readonly Marker[]> {
  const names = await client.list(dirname(path));
  const markers = MARKERS.filter((marker) => names.includes(`${basename(path)}.${marker}`));
  if (markers.length === 0) throw new Error(`${basename(path)} is not complete`);
  const present = await client.listSizes(path);
  const missing = (await client.readLines(`${path}.files`)).find((file) => !present.has(file));
  if (missing !== undefined) throw new Error(`${basename(path)} lacks its file ${missing}`);
  return markers;
}

/** The text of the copy's first marker. Rejects if it has none. */
export async function readMarker(client: BucketClient, path: string): Promise<Buffer> {
  for (const marker of MARKERS) {
    const text = await client.readStart(`${path}.${marker}`);
    if (text.length > 0) return text;
  }
  throw new Error(`${basename(path)} is not complete`);
}
