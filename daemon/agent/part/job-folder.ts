/**
 * Names an attempt's folder by its job while it runs, and leaves a link in its place. So attempts have the same resolved
 * paths without a mount. A link beside the job's folder names the attempt that holds it. Both moves are safe to repeat
 * after a crash, and synchronous, so that the daemon does not miss the folder in between.
 */
import { existsSync, lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { basename, dirname, relative } from "node:path";

/** Leaves the folder where it is while another attempt holds the name: that one's processes may still use it. */
export function moveToJobFolder(attemptDir: string, jobFolder: string): void {
  mkdirSync(dirname(jobFolder), { recursive: true, mode: 0o711 });
  if (!isLink(holderLink(jobFolder))) symlinkSync(basename(attemptDir), holderLink(jobFolder));
  if (!holds(attemptDir, jobFolder) || isLink(attemptDir)) return;
  if (existsSync(jobFolder)) rmSync(attemptDir, { recursive: true, force: true });
  else renameSync(attemptDir, jobFolder);
  symlinkSync(relative(dirname(attemptDir), jobFolder), attemptDir);
}

/** To be called when no process of the attempt is left. */
export function moveFromJobFolder(attemptDir: string, jobFolder: string): void {
  if (!holds(attemptDir, jobFolder)) return;
  if (isLink(attemptDir)) rmSync(attemptDir);
  if (existsSync(jobFolder)) renameSync(jobFolder, attemptDir);
  rmSync(holderLink(jobFolder));
}

function holds(attemptDir: string, jobFolder: string): boolean {
  const link = holderLink(jobFolder);
  return isLink(link) && readlinkSync(link) === basename(attemptDir);
}

function holderLink(jobFolder: string): string {
  return `${jobFolder}.attempt`;
}

export function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
