import { existsSync } from "node:fs";
import { join } from "node:path";
import { quoteWord } from "../../../scheduler/launch/shell.ts";
import { commandLineOf } from "./command-line.ts";

/**
 * Returns the folder if the command names files in it by relative paths, as `python3 train.py` does. A node without
 * that folder cannot run such a command.
 */
export function folderOfFiles(words: readonly string[], folder: string): string | undefined {
  const [program = "", ...others] = wordsOf(commandLineOf(words));
  // A program without a slash is looked up in PATH. A path may follow an option's name, as in --config=a.yaml.
  const paths = [...(program.includes("/") ? [program] : []), ...others].flatMap((word) => [
    word,
    word.slice(word.indexOf("=") + 1),
  ]);
  const isHere = (path: string): boolean =>
    path !== "" && !path.startsWith("/") && existsSync(join(folder, path));
  // Python looks for the module of `-m` in the working directory first.
  const modules = others
    .filter((_, nth) => others[nth - 1] === "-m")
    .map((name) => name.replaceAll(".", "/"));
  return [...paths, ...modules.flatMap((path) => [path, `${path}.py`])].some(isHere) ? folder : undefined;
}

/** The first word of each command in a shell command line. */
export function programsIn(line: string): readonly string[] {
  return line
    .split(/[;&|\n]/)
    .flatMap((command) => wordsOf(command.replace(/^\s*(?:env|exec)\s/, "")).slice(0, 1));
}

/** The words of a shell command line, without the variables that are set before its program. */
function wordsOf(line: string): readonly string[] {
  const words = line.match(/(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\s\\'"`;&|<>()])+/gs) ?? [];
  const quoted = /\\(.)|'([^']*)'|"((?:\\.|[^"\\])*)"/gs;
  const plain = words.map((word) =>
    word.replace(
      quoted,
      (_, char?: string, single?: string, double?: string) =>
        char ?? single ?? (double ?? "").replaceAll(/\\(["\\$`])/g, "$1"),
    ),
  );
  return plain.slice(plain.findIndex((word) => !/^\w+=/.test(word)));
}

/**
 * The text of the job file. Its command line starts in `folder` on a node that has it, and in the job's own folder on
 * others.
 */
export function textStartingIn(folder: string, job: Readonly<Record<string, unknown>>): string {
  const start = tryToEnter(folder);
  return JSON.stringify(job, (name, value: unknown) =>
    name === "commandLine" ? `${start}${String(value)}` : value,
  );
}

/** Whether `textStartingIn` has made this command line for the folder. */
export function startsIn(folder: string, commandLine: string): boolean {
  return commandLine.startsWith(tryToEnter(folder));
}

function tryToEnter(folder: string): string {
  return `cd ${quoteWord(folder)} 2>/dev/null; `;
}
