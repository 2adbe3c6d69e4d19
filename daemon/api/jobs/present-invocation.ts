import type { Invocation } from "../../../proto/gen/gpumesh/v1/Invocation.ts";
import { describeCommand } from "../../../scheduler/model/job/describe-command.ts";
import type { Submission } from "../../../scheduler/model/job/job.ts";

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
