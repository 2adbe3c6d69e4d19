import { isOn, type Gpu } from "../../model/node/inventory.ts";
import type { Attempt } from "../../model/job/job.ts";
import type { StateView } from "../state-view.ts";

/**
 * Which of the attempt's GPUs failed, and how; null if none did. All of them were healthy when the attempt got them.
 *
 * @param hasFailed whether a GPU has failed; by default, whether it is unhealthy now
 */
export function gpuFailure(
  { nodes }: Pick<StateView, "nodes">,
  { parts }: Attempt,
  hasFailed: (gpu: Gpu) => boolean = ({ healthy }) => !healthy,
): string | null {
  for (const { node, gpus } of parts) {
    const known = nodes.get(node)?.facts?.inventory.gpus ?? [];
    const failed = known.find((gpu) => gpus.some((uuid) => isOn(gpu, uuid)) && hasFailed(gpu));
    if (failed !== undefined)
      return `GPU ${failed.index} of node ${node} failed: ${failed.reasons.join("; ")}`;
  }
  return null;
}
