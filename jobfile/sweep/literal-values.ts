import { openQuotes } from "../../model/command-line/shell-syntax.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { isObject, type Entries } from "../merge-patch.ts";

export const PLACEHOLDER = /parameters\['(\w+)'\]/g;
const SHELL_PROPERTIES = new Set([
  "command",
  "commandLine",
  "commandLineArgs",
  "arguments",
  "resumeArgs",
  "setup",
  "onPreempt",
]);

/** Where a shell or the expansion of variables would read a literal parameter's value, the job names its variable instead. */
export function withLiteralsByVariable(job: Entries, isLiteral: (key: string) => boolean): Entries {
  const convert = (value: unknown, path: readonly string[]): unknown => {
    if (Array.isArray(value)) return value.map((item) => convert(item, [...path, ""]));
    if (isObject(value))
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, convert(item, [...path, key])]),
      );
    if (typeof value !== "string") return value;
    return value.replace(PLACEHOLDER, (written, key: string, offset: number) => {
      if (!isLiteral(key)) return written;
      const variable = `PARAM_${key.toUpperCase()}`;
      const [property] = path[0] === "components" ? path.slice(2) : path;
      if (property === "environmentVariables" || property === "env") return `\${${variable}}`;
      return SHELL_PROPERTIES.has(path.at(-1) ?? "") ? expandAt(value, offset, variable) : written;
    });
  };
  return convert(job, []) as Entries;
}

/** Shell text that gives the variable's value unchanged, whichever quotation mark is open at that place of the text. */
function expandAt(text: string, offset: number, variable: string): string {
  const open = openQuotes(text.replace(PLACEHOLDER, (written) => "_".repeat(written.length)))(offset);
  return `${open}"$${variable}"${open}`;
}

/** A parameter whose values arrive unchanged. Plain words need no `literal`. */
export function literalParameter(values: readonly string[]): Entries {
  return { values, ...(values.some((one) => shellWord(one) !== one) && { literal: true }) };
}
