import { isOn } from "../../model/node/inventory.ts";
import type { NodeRecord } from "../../model/node/node.ts";

/** The indexes of the node's GPUs that these devices are, or are a part of. */
export function gpuIndexesOn(node: NodeRecord | undefined, uuids: readonly string[]): number[] {
  return (node?.facts?.inventory.gpus ?? [])
    .filter((gpu) => uuids.some((uuid) => isOn(gpu, uuid)))
    .map(({ index }) => index);
}
