import { existsSync } from "node:fs";

const SYSTEM_FOLDERS = ["/usr/bin", "/bin", "/usr/sbin", "/sbin"] as const;

/** The search path for programs that the daemon runs for itself, whatever its own path is. */
export const systemPath = SYSTEM_FOLDERS.join(":");

/** The search path for commands that users run on the machine through the daemon. */
export const adminPath = `/usr/local/sbin:/usr/local/bin:${systemPath}`;

/** The absolute path of one of the system's programs, or null. */
export function findProgram(program: string): string | null {
  return SYSTEM_FOLDERS.map((folder) => `${folder}/${program}`).find((path) => existsSync(path)) ?? null;
}

/** @throws if it is missing. `from` names the packages that have it. */
export function needProgram(program: string, from: string): string {
  const path = findProgram(program);
  if (path !== null) return path;
  throw new Error(`${program} is not in ${SYSTEM_FOLDERS.join(", ")}: install ${from}`);
}
