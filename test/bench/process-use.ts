import { globSync, readdirSync, readFileSync } from "node:fs";

/**
 * The frequency of the clock in which the kernel counts CPU time. It is the same on all Linux machines
 * (sysconf(_SC_CLK_TCK)).
 */
export const TICKS_PER_SECOND = 100;

/** The ticks of the process and its children, including those that have ended. */
export function ticksOf(daemon: number): number {
  const ticks = withChildren(daemon).flatMap((pid) => statOf(pid)?.slice(11, 15).map(Number) ?? []);
  return ticks.reduce((sum, each) => sum + each, 0);
}

export function ownTicks(pid: number | string): number {
  const [user, system] = statOf(pid)?.slice(11, 13).map(Number) ?? [];
  return (user ?? 0) + (system ?? 0);
}

/** The ticks of each thread of the process and its descendants, by its folder in /proc. */
export function ticksByThread(root: number): ReadonlyMap<string, number> {
  const threads = withChildren(root).flatMap((pid) => globSync(`${pid}/task/*`, { cwd: "/proc" }));
  return new Map(threads.map((thread) => [thread, ownTicks(thread)]));
}

/** The process and all its descendants. */
export function withChildren(root: number): readonly number[] {
  const parents = readdirSync("/proc")
    .map(Number)
    .filter((pid) => pid > 0)
    .map((pid) => ({ pid, parent: Number(statOf(pid)?.[1]) }));
  const below = (pid: number): readonly number[] => [
    pid,
    ...parents.filter(({ parent }) => parent === pid).flatMap((child) => below(child.pid)),
  ];
  return below(root);
}

/** The fields of /proc/PID/stat from the third (the state) on; undefined if the process has ended. */
function statOf(pid: number | string): readonly string[] | undefined {
  return read(`/proc/${pid}/stat`)
    ?.replace(/^.*\) /s, "")
    .split(" ");
}

export function residentMb(pid: number): number {
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(read(`/proc/${pid}/status`) ?? "")?.[1] ?? 0) / 1_000;
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}
