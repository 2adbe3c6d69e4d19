// No library reads these files as both bash and Docker Compose do: see docs/internals/dependencies.md.
import type { Source } from "../../../../jobfile/references/resolver.ts";
import { listNames, readTemplate, type Template } from "../../../../model/text/template.ts";

export type EnvFile =
  | { readonly kind: "variables"; readonly values: ReadonlyMap<string, Source> }
  /** The reason quotes no value. */
  | { readonly kind: "fault"; readonly line: number; readonly reason: string };

const SPACE = String.raw`[^\S\n]`;
const QUOTED = String.raw`'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\[^])*)"`;
const PLAIN = String.raw`(?!${SPACE}*["'])(?=(?<plain>(?:\S|${SPACE}+(?=[^\s#]))*))\k<plain>`;
const VARIABLE = String.raw`(?:export${SPACE}+)?(?<name>[A-Za-z_]\w*)(?:${SPACE}*=(?:${SPACE}*(?:${QUOTED})|${PLAIN}))?`;
const ENTRY = new RegExp(String.raw`${SPACE}*(?:${VARIABLE}${SPACE}*)?(?:#.*)?(?:\n|$)`, "y");
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", '"': '"', "\\": "\\", $: "$" };

type Ambiguity = readonly [pattern: RegExp, cure: string];

/** Forms to which bash 5.2 and Docker Compose give different values. */
const IN_DOUBLE_QUOTES: readonly Ambiguity[] = [
  [/\$\(|`/, "a command, which gpumesh does not run: write its result"],
  [/\$\$/, "$$, which Docker Compose reads as $ and a shell as a number: write each $ once"],
];
const WITHOUT_QUOTES: readonly Ambiguity[] = [
  ...IN_DOUBLE_QUOTES,
  [/^\S*\s+[A-Za-z_]\w*=/, "a second NAME=VALUE: give each variable a line of its own"],
  [/(?:^|:|\$\{\w+:?-)~(?:[/:}]|$)|^~[a-z][\w-]*\//, "a ~, which only a shell expands: write ${HOME}"],
  [/\\\$/, String.raw`\$ outside double quotes: add them`],
  [/\$\{\w+:?-["']/, "quotes in a default: put them around the whole value"],
  [/\\(?:\W|$)/, "a backslash, which only a shell removes: write the value in double quotes without it"],
  [/(["']).*\1/, "quotes inside it, which only a shell removes: put them around the whole value"],
  [/^[“”„‘’]/, "curly quotes: write straight ones"],
];

interface Outside {
  /** The file's name, for faults. */
  readonly path: string;
  /** The variables of earlier files. */
  readonly earlier: ReadonlyMap<string, Source>;
  readonly shell: Readonly<Record<string, string | undefined>>;
}

/** Reads lines of `NAME=VALUE`, and returns them with the earlier variables. */
export function parseEnvFile(file: string, { path, earlier, shell }: Outside): EnvFile {
  const text = file.replace(/^\uFEFF/, "").replaceAll(/\r+\n?/g, "\n");
  const values = new Map(earlier);
  for (let [at, next] = [0, 1]; at < text.length; at = ENTRY.lastIndex) {
    const line = next;
    ENTRY.lastIndex = at;
    const match = ENTRY.exec(text);
    if (match === null) {
      const reason =
        "give NAME=VALUE, with a name of letters, digits and _, and nothing but a comment after a closing quote";
      return { kind: "fault", line, reason };
    }
    next += match[0].split("\n").length - 1;
    const { name, single, double, plain } = match.groups ?? {};
    const isBare = (single ?? double ?? plain) === undefined;
    if (name === undefined || (isBare && values.has(name))) continue;
    const template = isBare ? readBareName(name, shell) : readValue(single, double, plain);
    if (typeof template === "string") return { kind: "fault", line, reason: template };
    const above = new Map(listNames(template ?? []).map((other) => [other, values.get(other)]));
    values.set(name, { kind: "secret", name, path: `${path}, line ${line}`, template, above });
  }
  return { kind: "variables", values };
}

/** A line that is no name in capitals may be a piece of a password, so the reason does not repeat it. */
function readBareName(name: string, shell: Outside["shell"]): Template | string {
  const value = shell[name];
  if (typeof value === "string") return [value];
  const shown = /^[A-Z_]+\d?$/.test(name) ? name : "of that name";
  return `your shell has no variable ${shown}: export it, or give NAME=VALUE`;
}

/** A string is the reason for a refusal. */
function readValue(single?: string, double?: string, plain = ""): Template | null | string {
  if (single !== undefined) return [single];
  const [written, ambiguities] =
    double === undefined
      ? [plain.trimStart(), WITHOUT_QUOTES]
      : [double.replaceAll(/\\[\\$]/g, "_"), IN_DOUBLE_QUOTES];
  const [, cure] = ambiguities.find(([pattern]) => pattern.test(written)) ?? [];
  if (cure !== undefined) return `the value has ${cure}. For plain text, put the value into single quotes`;
  return double === undefined ? readTemplate(written) : readTemplate(double, ESCAPES);
}
