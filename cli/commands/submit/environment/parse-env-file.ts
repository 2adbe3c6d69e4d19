// Node's `util.parseEnv` cuts a value at any #, and takes a line without = for a part of the next name (seen in 24.24).
import { VARIABLES_LENGTH_MAX } from "../../../../model/text/environment-limits.ts";

export type EnvFile =
  | { readonly kind: "variables"; readonly values: ReadonlyMap<string, string> }
  /** The reason quotes no value. */
  | { readonly kind: "fault"; readonly line: number; readonly reason: string };

const SPACE = String.raw`[^\S\n]`;
const QUOTED = String.raw`'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\[^])*)"`;
const PLAIN = String.raw`(?!${SPACE}*["'])(?=(?<plain>(?:\S|${SPACE}+(?=[^\s#]))*))\k<plain>`;
const VARIABLE = String.raw`(?:export${SPACE}+)?(?<name>[A-Za-z_]\w*)(?:${SPACE}*=(?:${SPACE}*(?:${QUOTED})|${PLAIN}))?`;
const ENTRY = new RegExp(String.raw`${SPACE}*(?:${VARIABLE}${SPACE}*)?(?:#.*)?(?:\n|$)`, "y");
const ESCAPE_OR_REFERENCE = /\\([^])|\$\{([^{}]*)\}|\$([A-Za-z_]\w*)/g;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", '"': '"', "\\": "\\", $: "$" };

/**
 * Reads lines of `NAME=VALUE`, as Docker Compose and python-dotenv do.
 *
 * @param outer the value of a variable that the file names but has not set
 */
export function parseEnvFile(file: string, outer: (name: string) => string | undefined): EnvFile {
  const text = file.replace(/^\uFEFF/, "").replaceAll(/\r+\n?/g, "\n");
  const values = new Map<string, string>();
  let inserted = 0;
  const lookUp = (name: string): string | undefined => {
    const value = values.get(name) ?? outer(name);
    inserted += value?.length ?? 0;
    return inserted > VARIABLES_LENGTH_MAX ? "" : value;
  };
  for (let at = 0; at < text.length; at = ENTRY.lastIndex) {
    const refuse = (reason: string): EnvFile => ({
      kind: "fault",
      line: text.slice(0, at).split("\n").length,
      reason,
    });
    ENTRY.lastIndex = at;
    const entry = ENTRY.exec(text)?.groups;
    if (entry === undefined)
      return refuse(
        "give NAME=VALUE, with a name of letters, digits and _, and nothing but a comment after a closing quote",
      );
    const { name, single, double, plain } = entry;
    if (name === undefined) continue;
    const written = double ?? plain?.trimStart() ?? `\${${name}}`;
    const value = single === undefined ? expand(written, double !== undefined, lookUp) : single;
    if (inserted > VARIABLES_LENGTH_MAX)
      return refuse(`references insert more than ${VARIABLES_LENGTH_MAX} characters, the limit`);
    if (typeof value !== "string") return refuse(value.reason);
    values.set(name, value);
  }
  return { kind: "variables", values };
}

function expand(
  written: string,
  hasEscapes: boolean,
  lookUp: (name: string) => string | undefined,
): string | { readonly reason: string } {
  const reasons: string[] = [];
  const value = written.replaceAll(
    ESCAPE_OR_REFERENCE,
    (all, escaped?: string, braced?: string, bare?: string) => {
      if (escaped !== undefined) return hasEscapes ? (ESCAPES[escaped] ?? all) : all;
      // A shell replaces it, and python-dotenv does not.
      if (bare !== undefined && lookUp(bare) !== undefined)
        reasons.push(`write \${${bare}} for that variable's value, or put the value into single quotes`);
      if (braced === undefined) return all;
      const [, name, fallback] = /^([A-Za-z_]\w*)(?::-([^]*))?$/.exec(braced) ?? [];
      const found = name === undefined ? undefined : lookUp(name) || (fallback ?? lookUp(name));
      if (found === undefined)
        reasons.push(
          "it names a variable that is set neither above nor in your environment; for plain text, use single quotes",
        );
      return found ?? all;
    },
  );
  return reasons[0] === undefined ? value : { reason: reasons[0] };
}
