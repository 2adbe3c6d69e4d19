import { ALTERNATIVES_MAX, hasTooManyAlternatives, pathMatcher } from "../../../model/text/pattern.ts";
import { CliError, EXIT } from "../../exit-code.ts";

const WILDCARD = /[*?[{\\]/;

/** A shell's pattern for relative paths. */
export interface Pattern {
  /** As `pathMatcher` takes it. */
  readonly text: string;
  /** The folder below which all matches are, with a final slash; empty for the top. */
  readonly base: string;
  /** The most levels below it. */
  readonly depth: number;
  readonly matches: (path: string) => boolean;
}

export function parsePattern(text: string): Pattern {
  const names = text.split("/").filter((name) => name !== "" && name !== ".");
  if (names.at(-1) === "**") names.push("*");
  const pattern = names.join("/");
  if (hasTooManyAlternatives(pattern))
    throw new CliError(
      `--over ${JSON.stringify(text)}: its braces stand for more than ${ALTERNATIVES_MAX} patterns; use * in place of some`,
      EXIT.usage,
    );
  const fixed = names.findIndex((name, nth) => WILDCARD.test(name) || nth === names.length - 1);
  return {
    text: pattern,
    base: [...names.slice(0, fixed), ""].join("/"),
    depth: /(?:^|[/{,])\*\*[/},]/.test(pattern) ? Infinity : names.length - fixed,
    matches: pathMatcher(pattern),
  };
}
