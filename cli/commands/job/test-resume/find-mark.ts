import { lstatSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { hasErrorCode } from "../../../../runtime/errors.ts";
import type { JobSpec } from "../../../../model/job/job.ts";
import { suggestMark } from "../../../../transfer/suggest-mark.ts";
import type { Job, Mesh } from "../../../client/client.ts";
import type { Evidence } from "./verdict.ts";

/** A value for `--checkpoint-mark`, by the files that the job has saved; undefined if it needs none, or if none is known. */
export async function findMark(
  mesh: Mesh,
  job: Job,
  { stop, storage, savesOnNotice }: Evidence,
): Promise<string | undefined> {
  if (stop.declared || savesOnNotice || stop.savedAtMs === 0 || stop.savedBytes === 0) return undefined;
  return suggestMark(
    storage === "replicated" ? (await mesh.jobFiles(job.id, { checkpoint: true })).files : listShared(job),
  );
}

/** The files that the job has written into its directory on shared storage, if this machine has that too. */
function listShared({ specJson, attempts }: Job): Parameters<typeof suggestMark>[0] {
  const { checkpoint, workingDirectory } = JSON.parse(specJson) as JobSpec;
  if (checkpoint === undefined || ![checkpoint.path, workingDirectory].some((path) => path?.startsWith("/")))
    return [];
  const folder = resolve(workingDirectory ?? "/", checkpoint.path);
  const sinceMs = attempts.find(({ startedAtMs }) => startedAtMs > 0)?.startedAtMs ?? 0;
  try {
    return readdirSync(folder, { recursive: true, encoding: "utf8" }).flatMap((path) => {
      const found = lstatSync(join(folder, path), { throwIfNoEntry: false });
      return found?.isFile() && found.mtimeMs > sinceMs
        ? { path, size: found.size, changedAtMs: found.mtimeMs }
        : [];
    });
  } catch (error) {
    // The verdict's advice then leaves the pattern to the user.
    if (hasErrorCode(error, "ENOENT", "ENOTDIR", "EACCES")) return [];
    throw error;
  }
}
