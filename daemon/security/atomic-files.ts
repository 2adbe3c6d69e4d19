import { chmod, mkdir, readdir, rename, rm, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { syncToDisk, writeDurably } from "../../runtime/node-files.ts";
import { ifExists } from "../../runtime/if-exists.ts";

/**
 * Holds a complete replacement that is not yet moved into place. Once this folder exists, the replacement is committed.
 */
const DECIDED_FOLDER = "replacement";
/** Holds a replacement that is still being written. After a crash it is discarded. */
const DRAFT_FOLDER = "replacement.draft";

/**
 * Replaces several files of one folder together. A reader that first calls `finishReplacement` sees either all old
 * files or all new ones, whenever the machine stopped. The folder gets mode 0700, the files 0600.
 *
 * The files are written and synced in a draft folder. Renaming that folder commits the replacement, and then each file
 * moves into place. Only one process may write: a daemon's folder belongs to its daemon.
 */
export async function replaceFiles(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await chmod(folder, 0o700);
  await finishReplacement(folder);
  const draft = join(folder, DRAFT_FOLDER);
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft, { mode: 0o700 });
  for (const [name, text] of Object.entries(files)) await writeDurably(join(draft, name), text);
  await rename(draft, join(folder, DECIDED_FOLDER));
  await syncToDisk(folder);
  await finishReplacement(folder);
}

/** Moves a committed replacement into place, if there is one. Safe to call at any time, also by two processes. */
export async function finishReplacement(folder: string): Promise<void> {
  const decided = join(folder, DECIDED_FOLDER);
  const names = await ifExists(readdir(decided));
  if (names === null) return;
  for (const name of names) await ifExists(rename(join(decided, name), join(folder, name)));
  // The moves must be on disk before the folder is removed. Otherwise a crash could leave some old files without the
  // commit mark.
  await syncToDisk(folder);
  await ifExists(rmdir(decided));
  await syncToDisk(folder);
}
