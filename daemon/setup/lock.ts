import { linkSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { writeDisposable } from "../../runtime/node-files.ts";
import { hasErrorCode } from "../../runtime/errors.ts";
import { readIfThere } from "../../runtime/read-if-there.ts";
import type { DataFolder } from "./data-folder.ts";
import { SetupError } from "./data-folder.ts";

const LOCK_TRIES_MAX = 5;

/**
 * Locks the data folder for this process. The lock of a process that has ended is ignored. Throws a SetupError that names
 * the process with the lock. Returns a function that releases the lock.
 */
export async function lockDataFolder(folder: DataFolder): Promise<() => Promise<void>> {
  mkdirSync(folder.path, { recursive: true, mode: 0o700 });
  const { lockFile } = folder;
  const own = `${lockFile}.${process.pid}`;
  writeDisposable(own, `${process.pid} ${startTimeOf(process.pid) ?? 0} ${readBootId()}\n`);
  try {
    const pid = take(own, lockFile);
    if (pid === null) return async () => rm(lockFile, { force: true });
    throw new SetupError(
      `the data folder ${folder.path} is in use by the daemon with pid ${pid}. ` +
        `Stop that daemon first, or give another folder with --data`,
    );
  } finally {
    rmSync(own, { force: true });
  }
}

/**
 * Takes the lock and returns null, or returns the pid of the process that has it or is about to. Only the holder of a second lock
 * removes a stale one, so nobody removes the new lock that has taken its place.
 */
function take(own: string, lockFile: string): number | null {
  for (let attempt = 0; attempt < LOCK_TRIES_MAX; attempt += 1) {
    if (linked(own, lockFile)) return null;
    const found = readIfThere(lockFile);
    if (found === undefined) continue;
    const removal = `${lockFile}.stale`;
    const holder = findRunning(found) ?? take(own, removal);
    if (holder !== null) return holder;
    if (readIfThere(lockFile) === found) rmSync(lockFile);
    rmSync(removal);
  }
  throw new SetupError(
    `the data folder cannot be locked: other processes are competing for ${lockFile}. Try again`,
  );
}

/** The pid of the daemon that runs on this data folder, or null. Another user's daemon may be hidden. */
export function daemonOf(folder: DataFolder): number | null {
  try {
    return holderOf(folder.lockFile);
  } catch (error) {
    if (hasErrorCode(error, "EACCES", "EPERM")) return null;
    throw error;
  }
}

/**
 * Tries to take the lock, and returns whether it worked. The file appears with its full content, so nobody reads half
 * of it.
 */
function linked(own: string, lockFile: string): boolean {
  try {
    linkSync(own, lockFile);
    return true;
  } catch (error) {
    if (hasErrorCode(error, "EEXIST")) return false;
    throw error;
  }
}

/** The pid in the lock file if that process still runs, or null. */
function holderOf(path: string): number | null {
  return findRunning(readIfThere(path) ?? "");
}

function findRunning(lock: string): number | null {
  // Locks of earlier versions name no boot.
  const [pid, startTime, bootId = readBootId()] = lock.trim().split(" ");
  const isRunning =
    Number(pid) > 0 && bootId === readBootId() && startTimeOf(Number(pid)) === Number(startTime);
  return isRunning ? Number(pid) : null;
}

export function readBootId(): string {
  return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
}

/**
 * The start time of a process in ticks since boot. Together with the pid it identifies the process. Null if the process
 * has ended, even if its parent has not reaped it yet (state `Z`). But it counts as running until its last thread has
 * ended, because a thread that hangs in the kernel may still write.
 */
function startTimeOf(pid: number): number | null {
  const stat = readIfThere(`/proc/${pid}/stat`);
  if (stat === undefined) return null;
  // The fields from the third on, see proc_pid_stat(5). The second is a name, which may contain any character.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [state, threads, startTime] = [fields[0], fields[17], fields[19]];
  return state === "Z" && threads === "1" ? null : Number(startTime);
}
