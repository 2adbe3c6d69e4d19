import { usesFramework, type ConfigFile, type PythonScript, type Toolkit } from "../model/job/toolkit.ts";
import type { Expander } from "../model/text/expand.ts";
import { checkedLine } from "./fail-fast.ts";
import { horovodCheck } from "./horovod.ts";
import type { LaunchInput, LaunchRefused } from "./launch-input.ts";
import { launcherLine } from "./node-launchers.ts";
import { placeholderGuard } from "../model/command-line/placeholder.ts";
import { rayLine } from "./ray.ts";
import { quoteWord, withArguments } from "./shell.ts";
import { mapLine } from "./map.ts";

/** The job's program on one node. */
export interface ProgramLine {
  readonly kind: "line";
  /** A shell line. For TensorFlow it has no arguments, because these differ by role. */
  readonly text: string;
  /**
   * The programs that the line runs, as names for PATH or as paths. Programs in a command line of the user are not
   * included.
   */
  readonly programs: readonly string[];
  /** As in `PartLaunch`; absent for none. */
  readonly check?: string;
}

export function programLine(input: LaunchInput, expander: Expander): ProgramLine | LaunchRefused {
  const { toolkit } = input.spec;
  if ("commandLine" in toolkit)
    return commandLine(input, checkedLine(input.spec, toolkit.commandLine), expander);
  const line = toolkitLine(input, toolkit, expander);
  // Ray's line has the user's inside, and TensorFlow's still lacks its arguments.
  return line.kind === "refused" || toolkit.kind === "ray" || toolkit.kind === "tensorFlow"
    ? line
    : { ...line, text: checkedLine(input.spec, line.text) };
}

function commandLine(input: LaunchInput, line: string, expander: Expander): ProgramLine | LaunchRefused {
  const { toolkit, items } = input.spec;
  const text = placeholderGuard(line) + line;
  if (usesFramework(toolkit, "ray")) {
    const driver = `/bin/sh -c ${quoteWord(text)}`;
    return { kind: "line", text: rayLine(input, "python3", driver), programs: ["python3", "ray"] };
  }
  if (items === undefined) return { kind: "line", text, programs: [] };
  const prefix = expander.path(items.prefix, "the folder of the items");
  if (prefix.kind === "refused") return prefix;
  return { kind: "line", text: mapLine(input, { ...items, prefix: prefix.text }, line), programs: [] };
}

function toolkitLine(
  input: LaunchInput,
  toolkit: Exclude<Toolkit, { readonly commandLine: string }>,
  expander: Expander,
): ProgramLine | LaunchRefused {
  switch (toolkit.kind) {
    case "cntk":
      return "configFile" in toolkit.program
        ? configLine("cntk", " configFile=", toolkit.program, expander)
        : scriptLine(toolkit.program, expander);
    case "caffe":
      return "configFile" in toolkit.program
        ? configLine("caffe", " train --solver=", toolkit.program, expander)
        : scriptLine(toolkit.program, expander);
    case "tensorFlow":
      return scriptLine({ ...toolkit.script, arguments: "" }, expander);
    case "horovod": {
      const line = scriptLine(toolkit.script, expander);
      return line.kind === "refused" || toolkit.processCount === 1
        ? line
        : { ...line, check: horovodCheck(quoteWord(line.program)) };
    }
    case "chainer":
    case "pyTorch":
    case "caffe2":
      return scriptLine(toolkit.script, expander);
    default: {
      const words = scriptWords(toolkit.script, expander, ["interpreter", "script"]);
      if (words.kind === "refused") return words;
      const programs = [words.program, ...(toolkit.kind === "ray" ? ["ray"] : [])];
      return { kind: "line", text: launcherLine(input, toolkit, words), programs };
    }
  }
}

function scriptLine(script: PythonScript, expander: Expander): ScriptLine | LaunchRefused {
  const words = scriptWords(script, expander);
  if (words.kind === "refused") return words;
  const text = withArguments(`${words.interpreter} ${words.path}`, script.arguments);
  return { kind: "line", text, program: words.program, programs: [words.program] };
}

interface ScriptLine extends ProgramLine {
  /** The interpreter. */
  readonly program: string;
}

interface ScriptWords {
  readonly kind: "words";
  /** The interpreter as it is; `interpreter` is the same as a shell word. */
  readonly program: string;
  readonly interpreter: string;
  readonly path: string;
}

/**
 * The interpreter and the script as one shell word each, whatever characters they contain.
 *
 * @param names the names of the two properties in the job file
 */
function scriptWords(
  script: PythonScript,
  expander: Expander,
  names: readonly [string, string] = ["pythonInterpreterPath", "pythonScriptFilePath"],
): ScriptWords | LaunchRefused {
  const interpreter = expander.path(script.interpreter, names[0]);
  if (interpreter.kind === "refused") return interpreter;
  const path = expander.path(script.path, names[1]);
  if (path.kind === "refused") return path;
  const program = interpreter.text;
  return { kind: "words", program, interpreter: quoteWord(program), path: quoteWord(path.text) };
}

/**
 * @param program the toolkit's own program
 * @param option the text between the program and the path of the file
 */
function configLine(
  program: string,
  option: string,
  config: ConfigFile,
  expander: Expander,
): ProgramLine | LaunchRefused {
  const path = expander.path(config.configFile, "configFilePath");
  if (path.kind === "refused") return path;
  const text = withArguments(`${program}${option}${quoteWord(path.text)}`, config.arguments);
  return { kind: "line", text, programs: [program] };
}
