import { gpuPartOf, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { describeMemory } from "../../model/node/inventory.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { memoryRequestedBy } from "../../state/capacity.ts";
import { describeRequestedKind } from "../../state/nodes/node-kind.ts";

/** `3 GPUs`, `1 GPU`. `word` is the singular. */
export function count(amount: number, word: string): string {
  return `${amount} ${word}${amount === 1 ? "" : "s"}`;
}

/**
 * What the job asks of one node: `8 A100 GPUs, 4 CPU slots and 64 GiB of memory`, `0.5 GPUs`, `1 1g.10gb MIG device`.
 * `quality` is added to each: `8 free A100 GPUs`.
 */
export function describeShape(spec: Pick<JobSpec, "shape" | "gpu">, quality = ""): string {
  const { shape } = spec;
  const wanted =
    shape.kind === "wholeNode"
      ? { gpus: shape.gpusAtLeast, slots: 0 }
      : { gpus: shape.gpus, slots: shape.slots };
  const part = gpuPartOf(shape);
  const amount = part?.kind === "fraction" ? part.thousandths / WHOLE_GPU : wanted.gpus;
  const asked = describeRequestedKind(spec);
  const words = [...(asked === "" ? [] : [asked]), part?.kind === "mig" ? "MIG device" : "GPU"];
  const parts: string[] = [];
  if (wanted.gpus > 0) parts.push(count(amount, `${quality}${words.join(" ")}`));
  if (wanted.slots > 0) parts.push(count(wanted.slots, `${quality}CPU slot`));
  const memory = memoryRequestedBy(shape);
  if (memory > 0)
    parts.push(`${describeMemory(memory)} of ${shape.kind === "wholeNode" ? "" : quality}memory`);
  const last = parts.pop() ?? "";
  return parts.length === 0 ? last : `${parts.join(", ")} and ${last}`;
}

const SPOT_WORDS = { only: "spot ", never: "dedicated " } as const;

/** What the job asks of the mesh: `2 nodes with 8 free GPUs each`, `1 whole node with at least 8 healthy GPUs`. */
export function describeDemand(spec: JobSpec): string {
  const whole = spec.shape.kind === "wholeNode";
  const labels = spec.nodeLabels === undefined ? "" : ` labelled ${spec.nodeLabels.join(", ")}`;
  const place = spec.sameLabel === undefined ? "" : ` of one ${spec.sameLabel}`;
  const kind = `${spec.spot === undefined ? "" : SPOT_WORDS[spec.spot]}${whole ? "whole " : ""}node`;
  const nodes = `${count(spec.nodeCount, kind)}${place}${labels}`;
  const each = describeShape(spec, whole ? "healthy " : "free ");
  if (each === "") return nodes;
  return `${nodes} with ${whole ? "at least " : ""}${each}${spec.nodeCount === 1 ? "" : " each"}`;
}
