import { ASSIGNMENT, maskValue } from "../command-line/assignments.ts";
import { callOf, commandsOf, parseShell } from "../command-line/shell-syntax.ts";
import { fileNameOf } from "../command-line/wrappers.ts";
import { looksLikeCredential } from "../secrets/credential-names.ts";
import { describeCommand, OPTIONAL_DIRECTORY, SUMMARY_LENGTH_MAX } from "./describe-command.ts";
import type { SpecSummary } from "./job.ts";
import type { Sweep } from "./sweep.ts";

/** The name of a job that runs this line: that of its first program, in letters, digits, "-" and "_". */
export function defaultName(line: string): string {
  const first = firstWordOf(line);
  if (!first.includes("=")) return toName(first);
  const words = commandsOf(parseShell(line)).flatMap(callOf);
  return toName(words.find((word) => !ASSIGNMENT.test(word)) ?? "");
}

/** The job's name for other users. A stored job may be named after an assignment with which its command begins. */
export function publicName({
  name,
  toolkit,
  trial,
}: Pick<SpecSummary, "name" | "toolkit" | "trial">): string {
  return withoutAssignment(name, describeCommand(toolkit), trial !== undefined);
}

/** The same for a sweep. Only `run` has made such a name, and it writes JSON. */
export function publicSweepName({ name, file }: Pick<Sweep, "name" | "file">): string {
  const [, line = ""] = /"commandLine": ?"((?:[^"\\]|\\.){0,500})/.exec(file) ?? [];
  const unescaped = line.replaceAll(/\\(.)/g, (_, one: string) => ("nt".includes(one) ? " " : one));
  return withoutAssignment(name, unescaped, false);
}

function withoutAssignment(name: string, command: string, isTrial: boolean): string {
  const line = command.replace(OPTIONAL_DIRECTORY, "").slice(0, SUMMARY_LENGTH_MAX);
  const made = listLeakingNames(firstWordOf(line)).find(
    (one) => name === one || (isTrial && name.startsWith(`${one}_`)),
  );
  if (made !== undefined) return defaultName(line) + name.slice(made.length);
  // The command may be gone, or a rerun may have replaced it.
  const [, variable, value = ""] = /^-?([A-Z][A-Z\d_]*)-(.+)$/.exec(name) ?? [];
  const isCredential = variable !== undefined && looksLikeCredential(variable, value);
  return isCredential && maskValue(value) !== value ? variable : name;
}

/** The names that 0.9.0 has made from this word, if they hold a value that others must not see. */
function listLeakingNames(word: string): readonly string[] {
  const [, variable, value = ""] = /^\W*(\w+)\+?=(.*)$/.exec(word) ?? [];
  if (variable === undefined || (maskValue(value) === value && !/["']/.test(word))) return [];
  // With `MODEL=meta/llama`, the user may have chosen the name `llama`.
  const isPath = value.includes("/") && !value.includes("://") && !looksLikeCredential(variable, value);
  return isPath ? [] : [toName(word), toName(word.replace(/^'(.*?)'?$/, "$1"))];
}

function firstWordOf(line: string): string {
  return /\S+/.exec(line)?.[0] ?? "";
}

function toName(word: string): string {
  const name = fileNameOf(word)
    .replaceAll(/[^-\w]+/g, "-")
    .slice(0, 64);
  return name === "" || name === "-" ? "job" : name;
}
