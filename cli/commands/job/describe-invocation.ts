import { OPTIONAL_DIRECTORY } from "../../../model/job/describe-command.ts";
import { findFolderInPlace } from "../../../model/job/in-place.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import type { Job } from "../../client/client.ts";
import { shownPath } from "../submit/file-path.ts";

type Invocation = NonNullable<Job["invocation"]>;

/** The rows of `job show` on the job's command. */
export function invocationFacts({ invocation, specJson }: Job): Readonly<Record<string, string>> {
  if (invocation === null) return {};
  const { command, resumeArgs, inputsFrom, git } = invocation;
  const spec = JSON.parse(specJson) as JobSpec;
  return {
    command: command.replace(OPTIONAL_DIRECTORY, ""),
    "resume args": resumeArgs,
    mark: spec.checkpointMark ?? "",
    directory: describeDirectory(invocation, spec),
    follows: (spec.copiedFrom && spec.follows?.map(({ job }) => job).join(", ")) ?? "",
    "inputs from": inputsFrom.join(", "),
    "data from":
      spec.data
        ?.flatMap(({ from, origin, hub }) =>
          hub ? `${from} (commit ${hub.commit})` : (origin?.source ?? from ?? []),
        )
        .join(", ") ?? "",
    environment: describeEnvironment(invocation),
    digest: invocation.imageDigest ?? "",
    "git commit": git === null ? "" : describeCommit(git, spec),
  };
}

function describeCommit({ commit, dirty }: NonNullable<Invocation["git"]>, spec: JobSpec): string {
  const state = `${commit}${dirty ? ", with uncommitted changes" : ""}`;
  return findFolderInPlace(spec) === null ? state : `${state} (at the submit; later edits reach the job)`;
}

function describeDirectory(
  { command, workingDirectory, onCopy }: Invocation,
  { sharedWorkingDirectory }: JobSpec,
): string {
  const where = sharedWorkingDirectory ? "on the first node, shared by all nodes" : "on each node";
  if (onCopy) return `a copy of the uploaded folder ${where}`;
  const [, quoted] = OPTIONAL_DIRECTORY.exec(command) ?? [];
  if (quoted !== undefined) return `${quoted} on nodes that have that folder, otherwise the job's own folder`;
  return workingDirectory === ""
    ? `the job's own folder ${where}`
    : `${shownPath(workingDirectory)}, in place`;
}

function describeEnvironment({ pythonEnvironment, environmentUploaded, image, setup }: Invocation): string {
  if (pythonEnvironment !== null)
    return `${pythonEnvironment.kind} ${pythonEnvironment.prefix}${environmentUploaded ? ", uploaded" : ""}`;
  const base = image === "" ? "the programs installed on its nodes" : `image ${image}`;
  return setup === "" ? base : `${base}, with setup: ${setup}`;
}
