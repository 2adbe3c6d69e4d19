import { access, readdir } from "node:fs/promises";
import { errorMessage, hasErrorCode } from "../../../../runtime/errors.ts";
import { CODE_FOLDER_NAME, isWithin, PREMADE_FOLDER_NAMES } from "../../../../launch/layout.ts";
import { SHARED_FOLDER_NAME } from "../../../../launch/shared-folder.ts";
import { findFiles } from "../../../artifacts/results/find-files.ts";
import { isLog, type WrittenFolder } from "../../../artifacts/results/made-results.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { writtenFolders, type JobPlaces } from "../../output/job-files.ts";
import { isLink } from "../job-folder.ts";
import type { PartContext } from "../part-context.ts";
import { READY, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import { syncFolder, syncLogFolder } from "../../output/sync-files.ts";

/** The errors of fsync(2), as Node and sync(1) word them. Any other is about a file that the job has locked or removed. */
const DISK_ERRORS =
  /^(?:EIO|ENOSPC|EDQUOT):|: (?:Input\/output error|No space left on device|Disk quota exceeded)$/;

/** Copies what the job has written to other nodes if its file asks for that. */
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
      if (entry.kind === "assigned" || keep < 2) return null;
      const { folders, user } = writtenFolders(context, entry);
      bytes = 0;
      const onBytes = (more: number): void => void (bytes = (bytes ?? 0) + more);
      const onRetry = (why: string): void => void (problem = `; retrying after ${why}`);
      const made = {
        job,
        attempt: attempt.number,
        keep,
        folders,
        user,
        onBytes,
        onRetry,
      };
      const copying = context.storage.keepResults(made).finally(() => (bytes = null));
      // Beside the copy, so that the disk is read once.
      const [fault] = await Promise.all([copying, beginHashing(context, entry)]);
      return fault;
    },
    activity: () =>
      bytes === null ? null : `is copying the results to other nodes: ${formatBytes(bytes)} so far${problem}`,
  };
}

/**
 * Syncs the logs and files in an attempt's own folder, however it has ended. Before its start it has only logs.
 * Returns why the disk did not take them, or null.
 */
export async function syncResults(
  context: JobPlaces & Pick<PartContext, "log" | "storage">,
  entry: AssignedEntry,
): Promise<string | null> {
  let fault: string | null = null;
  const written: WrittenFolder[] = [];
  const { dir, folders, user } = writtenFolders(context, entry);
  for (const folder of folders.filter(({ path }) => isOwn(path, dir)))
    try {
      if (isLog(folder.name)) await syncLogFolder(folder, user);
      else if (entry.kind === "started" && (await mayHaveResults(folder, dir))) {
        written.push(folder);
        await syncFolder(folder, user);
      }
    } catch (error) {
      const problem = `cannot sync all files in ${folder.path}: ${errorMessage(error)}`;
      context.log(problem, "warn");
      if (DISK_ERRORS.test(errorMessage(error))) fault ??= problem;
    }
  try {
    const unreadable = await findUnreadable(written, user);
    if (unreadable.length > 0)
      await context.storage.warn(entry, "unreadableResults", describeUnreadable(unreadable, dir));
  } catch (error) {
    context.log(`cannot check for unreadable files in ${dir}: ${errorMessage(error)}`, "warn");
  }
  return fault;
}

/** The first few files and folders that the job's user cannot read. */
async function findUnreadable(
  folders: readonly WrittenFolder[],
  user: string | undefined,
): Promise<readonly string[]> {
  for (const folder of folders)
    for await (const files of findFiles(folder, user, { prefix: `${folder.name}/`, onlyUnreadable: true }))
      return files.map(({ path }) => path);
  return [];
}

function describeUnreadable([first, ...others]: readonly string[], attemptDir: string): string {
  const names = JSON.stringify(first) + (others.length > 0 ? " and more" : "");
  return `the job's user cannot read ${names}, which copies and downloads may lack; to fetch such files, fix their owner and mode in ${attemptDir}. A rented machine stays for them until you remove the job`;
}

/** Has the results in an attempt's own folder hashed in the background. Others may write to any other folder. */
export async function beginHashing(
  context: JobPlaces & Pick<PartContext, "storage">,
  entry: AssignedEntry,
): Promise<void> {
  if (entry.noResults) return;
  const { dir, folders: all, user } = writtenFolders(context, entry);
  const folders = [];
  for (const folder of all)
    if (isOwn(folder.path, dir) && (await mayHaveResults(folder, dir))) folders.push(folder);
  if (folders.length > 0)
    context.storage.hashResults({ job: entry.job, attempt: entry.attempt.number, folders, user });
}

/** As in the report that the attempt has stopped. */
export async function hasNoResults(places: JobPlaces, entry: AssignedEntry): Promise<boolean> {
  const { dir, folders, user } = writtenFolders(places, entry);
  for (const folder of folders) {
    if (!(await mayHaveResults(folder, dir))) continue;
    const mayList = entry.attempt.listsResults && folder.newerThan !== undefined && isOwn(folder.path, dir);
    if (!mayList || !(await isUnchangedCopy(folder, user))) return false;
  }
  return true;
}

/** False also if that cannot be told, as without the mark of the upload. */
async function isUnchangedCopy(folder: WrittenFolder, user: string | undefined): Promise<boolean> {
  try {
    await access(folder.newerThan ?? "");
    await using files = findFiles(folder, user);
    return (await files.next()).done === true;
  } catch {
    return false;
  }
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
  if (isLog(name)) return false;
  try {
    const premade = name === CODE_FOLDER_NAME ? [...PREMADE_FOLDER_NAMES, SHARED_FOLDER_NAME] : [];
    for (const entry of await readdir(path)) {
      if (except.includes(entry)) continue;
      if (!premade.includes(entry)) return true;
      if (await mayHaveResults({ name: `${name}/${entry}`, path: `${path}/${entry}` }, attemptDir))
        return true;
    }
    return false;
  } catch (error) {
    return !hasErrorCode(error, "ENOENT");
  }
}
