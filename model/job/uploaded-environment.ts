import type { NodeFacts } from "../node/node.ts";
import type { JobSpec } from "./job.ts";

/** The facts of a node on which an uploaded environment depends. */
export type Platform = Pick<NodeFacts, "architecture" | "canMount">;

/** Why a node cannot run the job in its uploaded environment, as words that follow the node's name; null if it can. */
export function whyNotInEnvironment(
  { uploadedEnvironment: uploaded, confined }: Pick<JobSpec, "uploadedEnvironment" | "confined">,
  { architecture, canMount }: Platform,
): string | null {
  if (uploaded === undefined) return null;
  // For an operator's job, a link stands in for the mount.
  if (canMount === false && confined === true)
    return "cannot mount an environment, because its daemon is not root or lacks permission to mount";
  return architecture === undefined || architecture === uploaded.architecture
    ? null
    : `has ${architecture} CPUs, but the environment was built for ${uploaded.architecture}`;
}
