import type { Expander } from "../model/text/expand.ts";
import type { CheckpointFolder, LaunchInput, LaunchRefused } from "./launch-input.ts";
import { CHECKPOINT_MARK_NAME, CODE_FOLDER_NAME, isWithin } from "./layout.ts";
import type { JobSpec } from "../model/job/job.ts";
import { borrowsCode } from "./shared-folder.ts";

/**
 * The job's checkpoint directory on this node; null if it has none. Outside the attempt's folder it must be shared by
 * the nodes: a volume is, and admission has proven it for an automatic checkpoint.
 * A sidecar has the directory of its main component, if it can reach that.
 */
export function checkpointFolder(
  input: LaunchInput,
  workingDirectory: string,
  expander: Expander,
): CheckpointFolder | LaunchRefused | null {
  const { main } = input.attempt;
  const checkpoint = main?.checkpoint ?? input.spec.checkpoint;
  if (checkpoint === undefined) return null;
  const folder = locateFolder(checkpoint, input, workingDirectory, expander);
  if (main === undefined || folder.kind === "shared") return folder;
  const isReached =
    folder.kind === "replicated" && borrowsCode(input) && isWithin(folder.path, workingDirectory);
  return isReached ? folder : null;
}

/**
 * A sidecar touches the mark file of its main component, whose node takes the checkpoints. It has no mark if it cannot reach that
 * file, or the job's checkpoint directory.
 */
export function markOfSidecar(
  input: LaunchInput,
  folder: CheckpointFolder | null,
): Readonly<Record<string, string>> {
  const { attempt, paths } = input;
  if (attempt.main === undefined || !borrowsCode(input)) return {};
  if (attempt.main.checkpoint !== undefined && folder === null) return {};
  // Without a mount of its own, only the link `code` leads there.
  const mainDir = paths.sharedDir ?? `${paths.attemptDir}/${CODE_FOLDER_NAME}/..`;
  return { GPUMESH_CHECKPOINT_MARK: `${mainDir}/${CHECKPOINT_MARK_NAME}` };
}

function locateFolder(
  checkpoint: NonNullable<JobSpec["checkpoint"]>,
  { paths }: LaunchInput,
  workingDirectory: string,
  expander: Expander,
): CheckpointFolder | LaunchRefused {
  const found = expander.path(checkpoint.path, "checkpoint.path");
  if (found.kind === "refused") return found;
  const whole = found.text.startsWith("/") ? found.text : `${workingDirectory}/${found.text}`;
  const segments = whole.split("/").filter((segment) => segment !== "" && segment !== ".");
  const path = `/${segments.join("/")}`;
  if (!segments.includes("..") && path !== paths.attemptDir) {
    if (isWithin(path, paths.sharedDir ?? paths.attemptDir)) return { kind: "replicated", path };
    const volumes = paths.mountRoot ?? paths.poolMountRoot;
    if (checkpoint.automatic === true || (volumes !== undefined && isWithin(path, volumes)))
      return { kind: "shared", path };
  }
  const reason = `checkpoint.path expands to ${path}, which is outside the attempt's own folder`;
  return {
    kind: "refused",
    reason: `${reason}: set it to $GPUMESH_JOB_TEMP/checkpoints, and have the job save to $GPUMESH_CHECKPOINT_DIR`,
  };
}
