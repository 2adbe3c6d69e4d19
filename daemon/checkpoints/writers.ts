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

/** From the least that a process can do to a file to the most. `update`: it reads the file too, as a database does. */
const ACCESSES = ["append", "write", "update"] as const;
type Access = (typeof ACCESSES)[number];

/** See proc_pid_fd(5) and proc_pid_fdinfo(5). */
export function findOpenForWriting(pids: readonly number[]): ReadonlyMap<string, Access> {
  const open = new Map<string, Access>();
  for (const pid of pids)
    for (const file of askProc(() => readdirSync(`/proc/${pid}/fd`)) ?? [])
      askProc(() => {
        const link = `/proc/${pid}/fd/${file}`;
        const path = lstatSync(link).mode & constants.S_IWUSR ? readlinkSync(link, "latin1") : "";
        if (!path.startsWith("/")) return;
        const [name, access] = [
          basename(path),
          parseAccess(readFileSync(`/proc/${pid}/fdinfo/${file}`, "latin1")),
        ];
        if (ACCESSES.indexOf(access) >= ACCESSES.indexOf(open.get(name) ?? access)) open.set(name, access);
      });
  return open;
}

function parseAccess(fdinfo: string): Access {
  const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(fdinfo)?.[1] ?? "", 8);
  return flags & constants.O_APPEND ? "append" : flags & constants.O_RDWR ? "update" : "write";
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
