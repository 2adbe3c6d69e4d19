import { note, type Cli } from "../cli.ts";
import { wholeNumber } from "./whole-number.ts";

/** Daemons of every release return at most this many events or audit entries, and take a limit of 0 for this one. */
const LINES_MAX = 1_000;

export const LINE_LIMIT_OPTION = ["--limit <number>", `the most lines, at most ${LINES_MAX}`, "100"] as const;

/** Warns of a limit that the mesh replaces by its own. */
export function parseLineLimit(cli: Cli, text: string): number {
  const limit = wholeNumber("--limit", text) ?? 0;
  if (limit === 0 || limit > LINES_MAX)
    note(
      cli,
      `warning: --limit ${text} counts as ${LINES_MAX}, the most that the mesh returns; to see older lines, add a filter`,
    );
  return limit;
}
