import { readdirSync, readFileSync } from "node:fs";

const TICKS_PER_SECOND = 100;

export interface Process {
  readonly pid: number;
  readonly name: string;
  readonly parent: number;
  /** With that of the children for which it has waited. */
  readonly cpuSeconds: number;
}

/** The fields are those of proc_pid_stat(5). */
export function listProcesses(): readonly Process[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const [, name, rest] = /\((.*)\) (.*)/s.exec(readProcessFile(Number(pid), "stat")) ?? [];
      if (name === undefined || rest === undefined) return [];
      const fields = rest.split(" ").map(Number);
      const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each);
      return [{ pid: Number(pid), name, parent: Number(fields[1]), cpuSeconds: ticks / TICKS_PER_SECOND }];
    });
}

/** The process and all its descendants. */
export function listTree(root: number, all = listProcesses()): readonly Process[] {
  const below = all.filter(({ parent }) => parent === root).flatMap(({ pid }) => listTree(pid, all));
  return [...all.filter(({ pid }) => pid === root), ...below];
}

/** A file of /proc/PID; empty if the process has ended. */
export function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return "";
    throw error;
  }
}
