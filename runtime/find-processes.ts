import { readdirSync, readFileSync } from "node:fs";

/** The processes whose command line has this text. Each argument there ends with NUL (proc_pid_cmdline(5)). */
export function findProcesses(text: string): readonly number[] {
  return readdirSync("/proc")
    .map(Number)
    .filter((pid) => {
      try {
        return pid > 0 && readFileSync(`/proc/${pid}/cmdline`).includes(text);
      } catch {
        return false;
      }
    });
}
