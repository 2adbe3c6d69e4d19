import { findUncheckedLine } from "../launch/unchecked-line.ts";

/** Warns of a shell script that can succeed although one of its lines has failed. */
export function warnOfScript(
  name: string,
  script = "",
  cure = 'make "set -e" the first line',
): readonly string[] {
  const line = findUncheckedLine(script);
  if (line === null) return [];
  return [`${name} goes on if its line ${line} fails, and only the last line's exit code counts: ${cure}`];
}
