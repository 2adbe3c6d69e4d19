import { lstatSync, readdirSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasErrorCode } from "../../runtime/errors.ts";
import { findTmpfs } from "./shim/deadline-file.ts";

/** More daemons than one machine has. */
const LINKS_MAX = 1_000;

/**
 * Returns a short path to the folder, through a link that is made if there is none. A socket's path has at most 107
 * bytes (unix(7)), and launchers split paths at spaces and colons. If no link can be made, it is the folder's own path.
 *
 * If the name is taken, for example by the link of another daemon, a number follows the name.
 *
 * @param parent where only this user and root can replace what this user has made, as in /run or a folder with the
 *   sticky bit
 */
export function shortPathTo(folder: string, parent: string, name: string): string {
  for (const link of shortPaths(parent, name, LINKS_MAX)) {
    restoreShortPath(link, folder);
    const found = lstatSync(link, { throwIfNoEntry: false });
    if (found === undefined) return folder;
    if (found.isSymbolicLink() && found.uid === process.getuid?.() && readlinkSync(link) === folder)
      return link;
  }
  return folder;
}

/** The first links that `shortPathTo` tries, whether they exist or not. */
export function shortPaths(parent: string, name: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, nth) => join(parent, nth === 0 ? name : `${name}-${nth + 1}`));
}

/** Makes the link again if it is gone: systemd-logind, for one, empties a user's /dev/shm at logout (RemoveIPC). */
export function restoreShortPath(link: string, folder: string): void {
  try {
    symlinkSync(folder, link);
  } catch {
    // There is one, or the caller that needs it will report what is wrong.
  }
}

/** Removes the links to the folder of a daemon that is gone. */
export function removeShortPaths(folder: string, parent = findTmpfs() ?? tmpdir()): void {
  for (const entry of readdirSync(parent, { withFileTypes: true })) {
    const path = join(parent, entry.name);
    try {
      if (entry.isSymbolicLink() && readlinkSync(path) === folder) rmSync(path);
    } catch (error) {
      // Another node of this machine may end at the same time, and remove its link.
      if (!hasErrorCode(error, "ENOENT")) throw error;
    }
  }
}
