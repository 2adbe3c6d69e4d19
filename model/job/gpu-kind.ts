import type { Gpu } from "../node/inventory.ts";

/** Which GPUs a job runs on. */
export type GpuKind =
  /**
   * Every word of `name` occurs in the GPU's name, in upper or lower case. Several names with `|` between them: one of
   * them is enough.
   */
  | { readonly kind: "name"; readonly name: string }
  /** Memory in GB, as GPUs are sold with it; 0 and null mean no limit. */
  | { readonly kind: "memory"; readonly leastGB: number; readonly mostGB: number | null };

/** The properties of one node's GPUs by which jobs select them. */
export interface GpuTraits {
  /** Each once. */
  readonly names: readonly string[];
  /** The words that occur in every name, in lower case. */
  readonly words: ReadonlySet<string>;
  /** Memory in GiB, rounded up; each size once, without GPUs that do not report it. */
  readonly sizes: readonly number[];
  /** The profiles of their MIG devices, each once. */
  readonly mig: readonly string[];
}

/**
 * The least part of the sold memory that a GPU reports, because error correction takes some: a T4 of 16 GB reports 15
 * GiB.
 */
export const PART_REPORTED = 15 / 16;

export function gpuTraitsOf(gpus: readonly Pick<Gpu, "name" | "memoryMiB" | "mig">[]): GpuTraits {
  const names = [...new Set(gpus.map(({ name }) => name))].toSorted();
  const sizes = gpus.flatMap(({ memoryMiB }) => (memoryMiB === null ? [] : [Math.ceil(memoryMiB / 1_024)]));
  const [first = new Set<string>(), ...others] = names.map(wordsOf);
  const words = others.reduce((common, other) => common.intersection(other), first);
  const mig = new Set(gpus.flatMap((gpu) => (gpu.mig ?? []).map(({ profile }) => profile)));
  return { names, words, sizes: [...new Set(sizes)].toSorted((a, b) => a - b), mig: [...mig].toSorted() };
}

/** Whether the node has GPUs, and all of them are of the kind. */
export function areOfKind({ words, sizes }: GpuTraits, wanted: GpuKind): boolean {
  if (wanted.kind === "name") return wanted.name.split("|").some((name) => wordsOf(name).isSubsetOf(words));
  const least = wanted.leastGB * PART_REPORTED;
  const most = wanted.mostGB ?? Infinity;
  return sizes.length > 0 && sizes.every((size) => size >= least && size <= most);
}

function wordsOf(name: string): Set<string> {
  return new Set(name.toLowerCase().match(/[a-z0-9]+/g));
}

/** As the job file has it: `A100`, `24GB..80GB`. */
export function describeGpuKind(wanted: GpuKind): string {
  if (wanted.kind === "name") return wanted.name;
  const [least, most] = [wanted.leastGB, wanted.mostGB].map((size) =>
    size === 0 || size === null ? "" : `${size}GB`,
  );
  return least === most ? `${least}` : `${least}..${most}`;
}

/** `NVIDIA A10G (23 GB)`, `NVIDIA H100 80GB HBM3 (80 GB, MIG 1g.10gb, 3g.40gb)` */
export function describeGpus({ names, sizes, mig }: GpuTraits): string {
  if (names.length === 0) return "no GPU";
  const details = [
    ...(sizes.length === 0 ? [] : [`${sizes.join(", ")} GB`]),
    ...(mig.length === 0 ? [] : [`MIG ${mig.join(", ")}`]),
  ];
  return `${names.join(", ")}${details.length === 0 ? "" : ` (${details.join(", ")})`}`;
}
