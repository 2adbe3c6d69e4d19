import { constants, existsSync, lstatSync, readdirSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { findArguments } from "../../artifacts/results/find-files.ts";
import type { WrittenFolder } from "../../artifacts/results/made-results.ts";
import { runScript } from "../part/hooks/run-script.ts";

/** For many files, one syncfs(2) is quicker, although it also waits for the writes of other jobs. */
const SYNC = `find "$@" -type f -print0 | xargs -0r sh -c '[ $# -lt 200 ] || set -- -f "$1"; sync "$@"' sh`;
/** A longer sync would hold a thread that the daemon needs for its own files. */
const SMALL_BYTES_MAX = 1024 * 1024;
const SMALL_FILES_MAX = 16;

/** Resolves once the job's files in this folder would survive a power cut. */
export async function syncFolder(folder: WrittenFolder, user: string | undefined): Promise<void> {
  const fault = await runScript(SYNC, findArguments(folder), user, new AbortController().signal);
  if (fault !== null) throw new Error(fault);
}

/** The same for a folder that every job has. A few small files need no process, and empty ones no sync. */
export async function syncLogFolder(folder: WrittenFolder, user: string | undefined): Promise<void> {
  if (!existsSync(folder.path)) return;
  const paths = readdirSync(folder.path).map((name) => join(folder.path, name));
  if (paths.length > SMALL_FILES_MAX) return syncFolder(folder, user);
  const entries = paths.map((path) => ({ path, facts: lstatSync(path) }));
  if (entries.some(({ facts }) => !facts.isFile() || facts.size > SMALL_BYTES_MAX))
    return syncFolder(folder, user);
  for (const { path } of entries.filter(({ facts }) => facts.size > 0)) {
    // The job's user may have replaced it by a link or a pipe.
    await using file = await open(path, constants.O_NOFOLLOW | constants.O_NONBLOCK);
    await file.sync();
  }
}
