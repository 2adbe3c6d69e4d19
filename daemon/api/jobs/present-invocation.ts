import type { Invocation } from "../../../proto/gen/gpumesh/v1/Invocation.ts";
import type { Submission } from "../../../scheduler/model/job/job.ts";
import type { PythonScript, Toolkit } from "../../../scheduler/model/job/toolkit.ts";
import { shellWord } from "../../../scheduler/model/text/shell-word.ts";

/** Null for a removed job or array, whose details are gone. */
export function presentInvocation({ spec, removed }: Submission): Invocation | null {
  if (removed !== undefined) return null;
  return {
    command: describeCommand(spec.toolkit).trim(),
    workingDirectory: spec.workingDirectory ?? "",
    onCopy: spec.code !== undefined && spec.workingDirectory === null,
    pythonEnvironment: spec.pythonEnvironment ?? null,
    environmentUploaded: spec.uploadedEnvironment !== undefined,
    git: spec.git ?? null,
    image: spec.container?.image ?? "",
    setup: spec.setup ?? "",
    resumeArgs: spec.resumeArgs ?? "",
    inputsFrom: [...(spec.inputsFrom ?? [])],
  };
}

/** The command as a user would type it on one machine. */
function describeCommand(toolkit: Toolkit): string {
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
