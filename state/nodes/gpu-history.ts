import type { NodeFacts, NodeRecord } from "../../model/node/node.ts";

/**
 * Compares the node's new facts with the old ones. The returned record says since when GPUs are unhealthy, and which
 * GPUs are missing. A GPU is no longer missing once another one is in the same slot.
 *
 * @param at Unix ms
 */
export function withGpuHistory(node: NodeRecord, { inventory }: NodeFacts, at: number): NodeRecord {
  const { missingGpus = [], sickGpus = [], ...rest } = node;
  const had = (node.facts?.inventory.gpus ?? []).map(({ uuid, name, pciBusId }) => {
    return { uuid, name, pciBusId, since: at };
  });
  const missing = [...missingGpus, ...had].filter(
    ({ uuid, pciBusId }) => !inventory.gpus.some((gpu) => gpu.uuid === uuid || gpu.pciBusId === pciBusId),
  );
  const sick = inventory.gpus
    .filter(({ healthy }) => !healthy)
    .map(({ uuid }) => sickGpus.find((gpu) => gpu.uuid === uuid) ?? { uuid, since: at });
  return {
    ...rest,
    ...(missing.length === 0 ? {} : { missingGpus: missing }),
    ...(sick.length === 0 ? {} : { sickGpus: sick }),
  };
}
