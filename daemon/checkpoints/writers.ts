import { constants, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { hasErrorCode } from "../../runtime/errors.ts";
import { withDaemonRights } from "../artifacts/trees/rights.ts";

/*
 * The files that a job's processes can write without opening them again. They are known by their last name, because the job has
 * its own mounts. A file that only has the same name is treated with more care than it needs.
 */

/** Writes to a shared map change a file's times only now and then (mmap(2)). */
export function findMapped(pids: readonly number[]): ReadonlySet<string> {
  const maps = pids.flatMap((pid) => askProc(() => readFileSync(`/proc/${pid}/maps`, "latin1")) ?? []);
  return new Set(
    maps.flatMap((text) => Array.from(text.matchAll(/^\S+ .w.s .*\/(.*)$/gm), ([, name = ""]) => name)),
  );
}

/** `update`: it is open for reading too, as a database is. The mode of a link in fd says so (proc_pid_fd(5)). */
export function findOpenForWriting(pids: readonly number[]): ReadonlyMap<string, "write" | "update"> {
  const open = new Map<string, "write" | "update">();
  for (const pid of pids)
    askProc(() => {
      for (const file of readdirSync(`/proc/${pid}/fd`)) {
        const link = `/proc/${pid}/fd/${file}`;
        const mode = lstatSync(link, { throwIfNoEntry: false })?.mode ?? 0;
        const name = mode & constants.S_IWUSR && askProc(() => basename(readlinkSync(link, "latin1")));
        if (name && open.get(name) !== "update")
          open.set(name, mode & constants.S_IRUSR ? "update" : "write");
      }
    });
  return open;
}

/** Null if the process has ended, or hides from this user. */
function askProc<T>(read: () => T): T | null {
  try {
    return withDaemonRights(read);
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ESRCH", "EACCES", "EPERM")) return null;
    throw error;
  }
}
