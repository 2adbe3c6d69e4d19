/**
 * The file that carries a part's deadline to its shims. It holds one number, in hundredths of a second of the boot
 * clock, the unit of `/proc/uptime`. It is on tmpfs, so that moving it never waits for a disk, and no deadline survives
 * a reboot.
 */
import { accessSync, constants, lstatSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { isOnTmpfs } from "../../../runtime/tmpfs.ts";
import { writeDisposable } from "../../../runtime/node-files.ts";
import { ExecutorError } from "../executor.ts";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { isGone } from "../processes/processes.ts";

/**
 * The first tmpfs that this user may write: /run, else the folder that systemd made for this service
 * (RuntimeDirectory= of systemd.exec(5)), else /dev/shm. At a user's logout, systemd-logind empties their part of
 * /dev/shm (RemoveIPC= of logind.conf(5)).
 */
export function findTmpfs(
  runtimeFolders = process.env["RUNTIME_DIRECTORY"],
  systemFolder = "/run",
): string | undefined {
  const ofService = runtimeFolders ? runtimeFolders.split(":") : [];
  return [systemFolder, ...ofService, "/dev/shm"].find((folder) => {
    try {
      accessSync(folder, constants.W_OK);
      return isOnTmpfs(folder);
    } catch {
      return false;
    }
  });
}

/**
 * Makes this folder for this user alone.
 * @throws ExecutorError `unsafe-folder` if another user owns it or may write to it: /dev/shm is open to all, and a user
 *   who can write a deadline can keep a job alive.
 */
export function makeDeadlineFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  const stat = lstatSync(path);
  if (!stat.isDirectory() || stat.uid !== process.getuid?.() || (stat.mode & 0o022) !== 0) {
    throw new ExecutorError(
      "unsafe-folder",
      `${path} belongs to another user or is accessible to other users: remove it`,
    );
  }
}

/** Makes the folder again if it is gone. */
export function writeDeadline(path: string, atMs: number): void {
  const text = `${Math.floor(atMs / 10)}\n`;
  try {
    writeDisposable(path, text);
  } catch (error) {
    if (!isGone(error)) throw error;
    makeDeadlineFolder(dirname(path));
    writeDisposable(path, text);
  }
}

/**
 * Milliseconds of the boot clock. Undefined if there is no deadline, or none that a shim would heed: it must be a number
 * in a file of this user.
 */
export function readDeadline(path: string): number | undefined {
  if (lstatSync(path, { throwIfNoEntry: false })?.uid !== process.getuid?.()) return undefined;
  const text = readIfThere(path);
  return text !== undefined && /^\d+\n$/.test(text) ? Number(text) * 10 : undefined;
}
