import { constants, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { withDaemonRights } from "../../artifacts/trees/rights.ts";

/** Changes when the process writes to a file that it keeps open. Asks no file system, because one may hang. */
export function sumWriteOffsets(pid: number): number {
  const offsets = listWritable(pid).map(({ fdinfo }) => Number(/^pos:\s*(\d+)/m.exec(fdinfo)?.[1] ?? 0));
  return offsets.reduce((sum, offset) => sum + offset, 0);
}

/** See proc_pid_fd(5) and proc_pid_fdinfo(5). */
export function listWritable(pid: number): readonly Readonly<Record<"name" | "path" | "fdinfo", string>>[] {
  const describe = (file: string) => {
    const link = `/proc/${pid}/fd/${file}`;
    const path = lstatSync(link).mode & constants.S_IWUSR ? readlinkSync(link, "latin1") : "";
    if (!path.startsWith("/")) return null;
    return { name: basename(path), path, fdinfo: readFileSync(`/proc/${pid}/fdinfo/${file}`, "latin1") };
  };
  const files = askProc(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return files.flatMap((file) => askProc(() => describe(file)) ?? []);
}

/** Null if the process has ended, or hides from this user. */
export function askProc<T>(read: () => T): T | null {
  try {
    return withDaemonRights(read);
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ESRCH", "EACCES", "EPERM")) return null;
    throw error;
  }
}
