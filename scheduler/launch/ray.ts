import type { JobSpec, Part } from "../model/job/job.ts";

const MiB = 1_048_576;

/**
 * What a Ray node offers its cluster, as options of `ray start`. Without an option, Ray takes the machine's value,
 * even if other jobs have a part of it: all CPUs and all memory, 30 % of it for objects
 * (ray/_private/resource_and_label_spec.py, `resolve`). By default a Ray task needs one CPU, also beside its GPU.
 */
export function rayResources(part: Part, { shape, limits }: JobSpec): string {
  const cpus =
    limits?.cpus ?? (shape.kind === "share" ? Math.max(Math.ceil(part.slots), part.gpus.length) : undefined);
  const memoryMiB = limits?.memoryMiB ?? shape.memoryMiB;
  // Ray refuses less than 75 MiB (ray/_private/services.py).
  const objects = Math.max(75, Math.floor((memoryMiB ?? 0) * 0.3)) * MiB;
  return [
    `--num-gpus ${part.gpus.length}`,
    ...(cpus === undefined ? [] : [`--num-cpus ${Math.max(1, Math.floor(cpus))}`]),
    ...(memoryMiB === undefined
      ? []
      : [`--memory ${memoryMiB * MiB - objects} --object-store-memory ${objects}`]),
  ].join(" ");
}
