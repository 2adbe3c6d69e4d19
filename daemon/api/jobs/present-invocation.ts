import type { Invocation } from "../../../proto/gen/gpumesh/v1/Invocation.ts";
import { toPinnedName } from "../../../model/job/resolved-image.ts";
import { describeCommand } from "../../../model/job/describe-command.ts";
import type { JobRecord, Submission } from "../../../model/job/job.ts";
import { defined } from "../../../model/defined.ts";

/** Null for a removed job or array, whose details are gone. */
export function presentInvocation({
  spec,
  removed,
  image,
  imageWarning,
}: Submission & Pick<JobRecord, "image" | "imageWarning">): Invocation | null {
  if (removed !== undefined) return null;
  return {
    command: describeCommand(spec.toolkit).trim(),
    workingDirectory: spec.workingDirectory ?? "",
    onCopy: spec.code !== undefined && spec.workingDirectory === null,
    pythonEnvironment: spec.pythonEnvironment ?? null,
    environmentUploaded: spec.uploadedEnvironment !== undefined,
    git: spec.git ?? null,
    image: spec.container?.image ?? "",
    ...defined({
      imageDigest: image?.digest ?? image?.id,
      imageWarning,
      pinnedImage: image && toPinnedName(image),
    }),
    setup: spec.setup ?? "",
    resumeArgs: spec.resumeArgs ?? "",
    inputsFrom: [...(spec.inputsFrom ?? [])],
  };
}
