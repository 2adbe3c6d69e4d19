import type * as schemas from "../schemas.ts";

/** The hardware of a node's machine, as its daemon reads it. */
export type Inventory = schemas.Inferred<typeof schemas.inventory>;

/** `64 GiB`, or `1536 MiB` where it is not whole. */
export function describeMemory(memoryMiB: number): string {
  return memoryMiB % 1_024 === 0 ? `${memoryMiB / 1_024} GiB` : `${memoryMiB} MiB`;
}

/**
 * Rates the links between a node's GPUs: `[i][j]` is the link of the GPUs with index i and j. A higher number is
 * faster. Numbers of different nodes cannot be compared.
 */
export type LinkStrengths = readonly (readonly number[])[];

export type Gpu = schemas.Inferred<typeof schemas.gpu>;

/**
 * Why a GPU is withheld from jobs. `foreign`: a process that gpumesh did not start uses it. gpumesh leaves the
 * process alone, and the GPU is free once it has ended. `quarantined`: an ended job may have left processes on the
 * GPU.
 */
export type Withheld = NonNullable<Gpu["withheld"]>;

/** Whether `device` is this GPU or one of its MIG devices. */
export function isOn({ uuid, mig = [] }: Gpu, device: string): boolean {
  return uuid === device || mig.some((one) => one.uuid === device);
}

/** CUDA's numbers for the GPUs with these UUIDs. CUDA counts in PCI bus order, and skips GPUs that do not answer. */
export function cudaIndexes(all: readonly Gpu[], uuids: readonly string[]): readonly number[] {
  const counted = all.filter(({ isLost }) => isLost !== true).toSorted((a, b) => a.index - b.index);
  return uuids.map((uuid) => counted.findIndex((gpu) => gpu.uuid === uuid));
}

/** Whether jobs may get the GPU, whole or in parts. */
export function isOffered(gpu: Gpu): boolean {
  return gpu.healthy && gpu.withheld === null;
}

export type NetworkInterface = schemas.Inferred<typeof schemas.networkInterface>;
