import { readFileSync } from "node:fs";

/** The shell script that prints the stacks of the job in which it runs, for `job stacks` and for hung jobs. */
export function readStacksScript(): Buffer {
  return readFileSync(new URL("./stacks.sh", import.meta.url));
}
