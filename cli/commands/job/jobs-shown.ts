import { note, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** Few enough rows that the newest ones, which come first, stay on the screen. */
const SHOWN_DEFAULT = 30;

export const LIMIT_OPTION = [
  "--limit <number>",
  `show this many, the newest, or all (default: ${SHOWN_DEFAULT}; with --output json all)`,
] as const;

/** How many jobs a command with `LIMIT_OPTION` asks for. */
export function jobsShown({ limit, output }: GlobalOptions & { readonly limit?: string }): number {
  if (limit === "all" || (limit === undefined && output === "json")) return Infinity;
  if (limit === undefined) return SHOWN_DEFAULT;
  if (/^[1-9]\d{0,8}$/.test(limit)) return Number(limit);
  throw new CliError(`--limit ${JSON.stringify(limit)}: give a number of 1 or more, or all`, EXIT.usage);
}

/** Says how many jobs were left out, and how to see them. */
export function noteMore(cli: Cli, more: number, unended = 0): void {
  const ofThem = unended > 0 ? `, ${unended} of them not ended` : "";
  if (more > 0)
    note(cli, `${more} older ${more === 1 ? "entry is" : "entries are"} not shown${ofThem}: add --limit all`);
}
