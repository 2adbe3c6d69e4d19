import type { NodeFacts } from "../node/node.ts";
import type { JobSpec } from "./job.ts";

/** Why a node cannot run the job in its uploaded environment, as words that follow the node's name; null if it can. */
export function whyNotInEnvironment(
  { uploadedEnvironment: uploaded }: Pick<JobSpec, "uploadedEnvironment">,
  { architecture, canMount }: Pick<NodeFacts, "architecture" | "canMount">,
): string | null {
  if (uploaded === undefined) return null;
  if (canMount === false)
    return "cannot mount an environment, because its daemon is not root or may not mount";
  return architecture === undefined || architecture === uploaded.architecture
    ? null
    : `has ${architecture} CPUs, and the environment is for ${uploaded.architecture}`;
}
