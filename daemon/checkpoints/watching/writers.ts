import { constants, readFileSync } from "node:fs";
import { askProc, listWritable } from "../../agent/part/writable-files.ts";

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

export function findOpenForWriting(pids: readonly number[]): ReadonlyMap<string, Access> {
  const open = new Map<string, Access>();
  for (const { name, fdinfo } of pids.flatMap(listWritable)) {
    const access = parseAccess(fdinfo);
    if (ACCESSES.indexOf(access) >= ACCESSES.indexOf(open.get(name) ?? access)) open.set(name, access);
  }
  return open;
}

function parseAccess(fdinfo: string): Access {
  const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(fdinfo)?.[1] ?? "", 8);
  return flags & constants.O_APPEND ? "append" : flags & constants.O_RDWR ? "update" : "write";
}
