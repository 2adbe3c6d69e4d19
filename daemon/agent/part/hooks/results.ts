import { readdir } from "node:fs/promises";
import { hasErrorCode } from "../../../../runtime/errors.ts";
import { isWithin, LOGS_FOLDER_NAME, USAGE_FOLDER_NAME } from "../../../../scheduler/launch/layout.ts";
import { supports } from "../../../../scheduler/model/format.ts";
import { findArguments } from "../../../artifacts/results/find-files.ts";
import type { WrittenFolder } from "../../../artifacts/results/made-results.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { writtenFolders, type JobPlaces } from "../../output/job-files.ts";
import { isLink } from "../job-folder.ts";
import type { PartContext } from "../part-context.ts";
import { READY, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import { runScript } from "./run-script.ts";

/** For many files, one syncfs(2) is quicker, although it also waits for the writes of other jobs. */
const SYNC = `find "$@" -type f -print0 | xargs -0r sh -c '[ $# -lt 200 ] || set -- -f "$1"; sync "$@"' sh`;

/** Flushes what the job has written, and copies it to other nodes if its file asks for that. */
export function resultsOf(
  context: Pick<PartContext, "storage" | "jobsDir" | "paths" | "runAs">,
): PreparationHook {
  let bytes: number | null = null;
  let problem = "";
  return {
    begin: async () => READY,
    save: async (entry) => {
      const { job, attempt, spec } = entry;
      const { keep = 1 } = spec.outputs ?? {};
      // Nothing of the job has run here.
      if (entry.kind === "assigned") return null;
      const { dir, folders, user } = writtenFolders(context, entry);
      // After a power cut, a job that has succeeded must not hand on truncated files.
      if (entry.exits.every(({ code }) => code === 0))
        for (const folder of folders.filter(({ path }) => isOwn(path, dir)))
          if (await mayHaveResults(folder, dir))
            await runScript(SYNC, findArguments(folder), user, new AbortController().signal);
      if (keep < 2) return null;
      bytes = 0;
      const onBytes = (more: number): void => void (bytes = (bytes ?? 0) + more);
      const onRetry = (why: string): void => void (problem = `; retrying after ${why}`);
      const made = {
        job,
        attempt: attempt.number,
        keep,
        isRecorded: supports(attempt, "deletionGate"),
        folders,
        user,
        onBytes,
        onRetry,
      };
      return context.storage.keepResults(made).finally(() => (bytes = null));
    },
    activity: () =>
      bytes === null ? null : `is copying the results to other nodes: ${formatBytes(bytes)} so far${problem}`,
  };
}

/** As in the report that the attempt has stopped. */
export async function hasNoResults(places: JobPlaces, entry: AssignedEntry): Promise<boolean> {
  const { dir, folders } = writtenFolders(places, entry);
  for (const folder of folders) if (await mayHaveResults(folder, dir)) return false;
  return supports(entry.attempt, "artifacts");
}

/** Any other folder may be on a file system that hangs. */
function isOwn(path: string, attemptDir: string): boolean {
  return path === attemptDir || (isWithin(path, attemptDir) && !isLink(path));
}

async function mayHaveResults(
  { name, path, except = [] }: WrittenFolder,
  attemptDir: string,
): Promise<boolean> {
  if (!isOwn(path, attemptDir)) return true;
  if (name === LOGS_FOLDER_NAME || name === USAGE_FOLDER_NAME) return false;
  return readdir(path).then(
    (entries) => entries.some((entry) => !except.includes(entry)),
    (error: unknown) => !hasErrorCode(error, "ENOENT"),
  );
}
