import { readFileSync } from "node:fs";

/** /proc counts CPU time in hundredths of a second (USER_HZ, the same on all machines with Linux). */
const TICK_MS = 10;

/** The CPU time that a process has used so far, with all its threads, in milliseconds. */
export function processorMs(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  // The second field is the program's name in parentheses, and may contain any character.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}
