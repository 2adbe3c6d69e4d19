import { readFileSync } from "node:fs";
import { quote } from "../../model/text/shell-word.ts";
import type { AllocatedNode } from "../model/allocation.ts";
import { OF_NODE, SHELL_NAME, type Variables } from "../model/exports.ts";
import { fillPattern, type FileOwner } from "../model/file-pattern.ts";
import type { Call } from "./call.ts";

/** Answers carry their functions with them, so a job goes on while its nodes have different versions. */
export function readFunctions(file: URL): string {
  return readFileSync(file, "utf8").replaceAll(/^ *(?:#.*\n)?/gm, "");
}

/** Defines the functions, and keeps their text in a variable for other nodes. */
function library(variable: string, file: URL): string {
  return `${variable}=${quote(readFunctions(file))}; eval "$${variable}"`;
}

export const SIGNALS = library("gm_signals", new URL("./signals.sh", import.meta.url));
export const STREAMS = library("gm_streams", new URL("./streams.sh", import.meta.url));

export function assign(values: Readonly<Record<string, string | number | boolean | undefined>>): string {
  const words = Object.entries(values).map(
    ([name, value = false]) => `${name}=${quote(value === false ? "" : String(value))}`,
  );
  return words.join(" ");
}

export function printCode(text: string, target = "&1"): string {
  return `printf %s ${quote(text)} >${target}`;
}

/**
 * Turns the variables with which a remote command starts into `wanted`. Only the differences on the caller's node are
 * sent, so each node keeps its own GPUs, interfaces and folders unless the script has changed them.
 *
 * @returns shell code, and words to put before the command for what a shell cannot export, such as bash's functions
 */
export function carryVariables(
  { base }: Call,
  wanted: Variables,
): { readonly code: string; readonly prefix: string } {
  const gone = Object.keys(base).filter((name) => !Object.hasOwn(wanted, name) && !OF_NODE.test(name));
  const changed = Object.keys(wanted).filter((name) => wanted[name] !== base[name] && !OF_NODE.test(name));
  const word = (name: string): string => quote(`${name}=${wanted[name]}`);
  const odd = changed.filter((name) => !SHELL_NAME.test(name)).map(word);
  const exports = changed.filter((name) => SHELL_NAME.test(name)).map((name) => `export ${word(name)}`);
  return {
    code: [...gone.map((name) => `unset ${quote(name)}`), ...exports].join("\n"),
    prefix: odd.length === 0 ? "" : `/usr/bin/env -- ${odd.join(" ")} `,
  };
}

/** Enters the caller's folder on any node. A copy of the job's folder may have another path there. */
export function enterCode({ cwd, settings: { GPUMESH_WORKING_DIRECTORY: start = "" } }: Call): string {
  return `${cwd}/`.startsWith(`${start}/`)
    ? `cd -- "$GPUMESH_WORKING_DIRECTORY"${quote(cwd.slice(start.length))}`
    : `cd -- ${quote(cwd)}`;
}

/** Writes host files for Open MPI and for Hydra, at paths that are given as shell words. */
export function hostFilesCode(
  slots: readonly (readonly [AllocatedNode, number])[],
  openMpi: string,
  hydra: string,
): string {
  const text = (between: string): string =>
    slots.map(([{ mpiName }, count]) => `${mpiName}${between}${count}\n`).join("");
  return `${printCode(text(" slots="), openMpi)} && ${printCode(text(":"), hydra)}`;
}

const NODE_NUMBERS: Variables = { t: '"$gm_rank"', n: '"$gm_node_id"' };
const NODE_TEXTS: Variables = { u: '"$USER"', N: '"$gm_address"' };

/** A file pattern as a shell word, which takes `gm_rank`, `gm_node_id` and `gm_address` from its shell. */
export function fileWord(pattern: string, owner: FileOwner): string {
  const words = fillPattern(pattern, owner).map(({ text, letter = "", width }) => {
    const number = NODE_NUMBERS[letter];
    if (number === undefined) return NODE_TEXTS[letter] ?? quote(text);
    return width ? `"$(printf %0${width}d ${number})"` : number;
  });
  return words.join("");
}
