import { priorityPoints, type JobRecord, type ReservedPart } from "../model/job/job.ts";
import { gpuPartOf } from "../model/job/gpu-part.ts";
import { chooseFor } from "./choose-gpus.ts";
import type { Draft } from "./draft.ts";

/**
 * Takes on the draft whatever is free of the places that are kept for the job. Returns what is still missing, in the
 * same order.
 */
export function keepFree(
  draft: Draft,
  { id: job, spec }: Pick<JobRecord, "id" | "spec">,
  parts: readonly ReservedPart[],
): readonly ReservedPart[] {
  const points = priorityPoints(spec.priority);
  const wholeNode = spec.shape.kind === "wholeNode";
  return parts.map((part) => {
    const node = draft.node(part.node);
    if (node === undefined) return part;
    const gpus = chooseFor(node, spec.shape, part.gpus);
    const slots = Math.min(part.slots, node.traits.freeSlots);
    const asked = part.memoryMiB ?? 0;
    const memoryMiB = Math.min(asked, node.traits.freeMemoryMiB);
    const taken = { gpus, part: gpuPartOf(spec.shape), slots, memoryMiB, wholeNode };
    draft.hold(part.node, { job, attempt: 0, points, ...taken, rendezvousPort: null });
    const missing = asked > memoryMiB ? { memoryMiB: asked - memoryMiB } : {};
    return { node: part.node, gpus: part.gpus - gpus.length, slots: part.slots - slots, ...missing };
  });
}
