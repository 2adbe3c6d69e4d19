import { shellWord } from "../text/shell-word.ts";
import type { PythonScript, Toolkit } from "./toolkit.ts";

/** `run` puts this before a command that names no file, see `textStartingIn`. */
export const OPTIONAL_DIRECTORY = /^cd ((?:'[^']*'|\\')+) 2>\/dev\/null; /;

/** The directory of that prefix, without the shell's quotes; undefined for a command without it. */
export function findOptionalDirectory(command: string): string | undefined {
  return OPTIONAL_DIRECTORY.exec(command)?.[1]?.replaceAll(/'([^']*)'|\\(')/g, "$1$2");
}

export const SUMMARY_LENGTH_MAX = 500;

/** The beginning of the command, for lists and searches. Voters keep it in memory for ended jobs too. */
export function summarizeCommand(toolkit: Toolkit): string {
  return describeCommand(toolkit)
    .replace(OPTIONAL_DIRECTORY, "")
    .slice(0, SUMMARY_LENGTH_MAX)
    .trim()
    .split(/\s+/)
    .join(" ");
}

/** The command as a user would type it on one machine. */
export function describeCommand(toolkit: Toolkit): string {
  switch (toolkit.kind) {
    case "customToolkit":
    case "customMpi":
    case "everyNode":
      return toolkit.commandLine;
    case "cntk":
    case "caffe": {
      const { kind, program } = toolkit;
      if (!("configFile" in program)) return describeScript(program);
      const start = kind === "cntk" ? "cntk configFile=" : "caffe train --solver=";
      return `${start}${shellWord(program.configFile)} ${program.arguments}`;
    }
    case "tensorFlow":
      return describeScript({ ...toolkit.script, arguments: toolkit.masterArguments });
    case "torchrun":
    case "deepspeed":
      return describeScript(toolkit.script, toolkit.kind);
    case "accelerate":
      return describeScript(toolkit.script, "accelerate launch");
    default:
      return describeScript(toolkit.script);
  }
}

function describeScript(script: PythonScript, program = shellWord(script.interpreter)): string {
  return `${program} ${shellWord(script.path)} ${script.arguments}`;
}
