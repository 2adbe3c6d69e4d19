import { CliError, EXIT } from "../../exit-code.ts";

const WILDCARD = /[*?[{\\]/;
const TOKEN = /\\.|\*+|\[[!^]?[^\]]+\]|\{[^{}]*,[^{}]*\}|./gsu;

/** A shell's pattern for relative paths. */
export interface Pattern {
  /** The folder below which all matches are, with a final slash; empty for the top. */
  readonly base: string;
  /** The most levels below it. */
  readonly depth: number;
  readonly matches: (path: string) => boolean;
}

/** Takes `*`, `?`, `[a-z]`, `{a,b}` and `**`. As in a shell, they do not match the dot that begins a name. */
export function parsePattern(text: string): Pattern {
  const names = text.split("/").filter((name) => name !== "" && name !== ".");
  if (names.at(-1) === "**") names.push("*");
  const fixed = names.findIndex((name, nth) => WILDCARD.test(name) || nth === names.length - 1);
  const source = names.map((name) =>
    name === "**" ? "(?:[^./][^/]*/)*" : `${name.startsWith(".") ? "" : "(?![.])"}${translate(name)}/`,
  );
  let expression: RegExp;
  try {
    expression = new RegExp(`^${source.join("")}$`, "u");
  } catch {
    throw new CliError(
      `--over ${JSON.stringify(text)}: give each range from low to high, as in [0-9]`,
      EXIT.usage,
    );
  }
  return {
    base: [...names.slice(0, fixed), ""].join("/"),
    depth: names.includes("**") ? Infinity : names.length - fixed,
    matches: (path) => expression.test(`${path}/`),
  };
}

function translate(name: string): string {
  return name.replaceAll(TOKEN, (token) => {
    const inside = token.slice(1, -1);
    if (token.startsWith("*")) return "[^/]*";
    if (token === "?") return "[^/]";
    if (/^\[./s.test(token)) return `(?!/)[${inside.replace(/^!/, "^").replaceAll("\\", "\\\\")}]`;
    if (/^\{./s.test(token)) return `(?:${inside.split(",").map(translate).join("|")})`;
    return token.replace(/^\\(?=.)/s, "").replace(/[$()*+.?[\\\]^{|}]/, String.raw`\$&`);
  });
}
