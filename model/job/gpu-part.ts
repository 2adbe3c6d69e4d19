import type { NodeShape } from "./job.ts";

/** The part that a job takes of a single GPU. */
export type GpuPart =
  /** A share of the GPU's time and memory, beside other jobs. Nothing enforces it: each job must keep to its own share. */
  | { readonly kind: "fraction"; readonly thousandths: number }
  /** A MIG device of this profile, such as `1g.10gb`. */
  | { readonly kind: "mig"; readonly profile: string };

export const WHOLE_GPU = 1_000;
/** Compute slices of a GPU that MIG can split. An A30 has only four, but each of them also counts as a seventh. */
export const SLICES_OF_GPU = 7;

/** Null where the job takes whole GPUs, or none. */
export function gpuPartOf(shape: NodeShape): GpuPart | null {
  return shape.kind === "share" ? (shape.part ?? null) : null;
}

/** How much each GPU of a job of this shape counts, in thousandths. A MIG device counts by its compute slices. */
export function thousandthsEach(shape: NodeShape): number {
  const part = gpuPartOf(shape);
  if (part === null) return WHOLE_GPU;
  if (part.kind === "fraction") return part.thousandths;
  return Math.min(WHOLE_GPU, Math.floor((Number.parseInt(part.profile, 10) * WHOLE_GPU) / SLICES_OF_GPU));
}

/** Whether the free part is enough for the wanted one. */
export function covers(free: GpuPart, wanted: GpuPart): boolean {
  if (free.kind === "fraction") return wanted.kind === "fraction" && free.thousandths >= wanted.thousandths;
  return wanted.kind === "mig" && free.profile === wanted.profile;
}

/** As the job file has it: `0.5`, `1g.10gb`. */
export function describeGpuPart(part: GpuPart): string {
  return part.kind === "mig" ? part.profile : String(part.thousandths / WHOLE_GPU);
}
