import type { RdmaPort } from "./rdma.ts";

/** The hardware of a node's machine, as its daemon reads it. */
export interface Inventory {
  readonly hostname: string;
  readonly cpus: number;
  /** Jobs do not get all of it: see `memoryForJobs`. */
  readonly memoryMiB: number;
  /** How much memory each process of a job may lock, which fast network adapters need; absent without a limit. */
  readonly lockableMemoryKiB?: number;
  /** CPU slots offered to jobs; the number of CPUs unless the operator set another. */
  readonly slots: number;
  /** In PCI bus order. Empty where the machine has no GPU. */
  readonly gpus: readonly Gpu[];
  /** How the GPUs are linked; absent if that is unknown, or if all links are equal. */
  readonly links?: LinkStrengths;
  readonly interfaces: readonly NetworkInterface[];
  /** Absent where the machine has none. */
  readonly rdma?: readonly RdmaPort[];
  /** A file that tells NCCL how GPUs and network adapters are linked; absent where the machine has none. */
  readonly topologyFile?: string;
  /** Version of the GPU driver; null without one. */
  readonly driver: string | null;
}

/** `64 GiB`, or `1536 MiB` where it is not whole. */
export function describeMemory(memoryMiB: number): string {
  return memoryMiB % 1_024 === 0 ? `${memoryMiB / 1_024} GiB` : `${memoryMiB} MiB`;
}

/**
 * Rates the links between a node's GPUs: `[i][j]` is the link of the GPUs with index i and j. A higher number is
 * faster. Numbers of different nodes cannot be compared.
 */
export type LinkStrengths = readonly (readonly number[])[];

export interface Gpu {
  readonly uuid: string;
  /** Rank in PCI bus order on its node, from 0. */
  readonly index: number;
  readonly name: string;
  readonly memoryMiB: number | null;
  readonly pciBusId: string;
  /** N of `/dev/nvidiaN` on its node, which may differ from `index`; null if unknown. */
  readonly minorNumber: number | null;
  /** Only healthy GPUs are offered to jobs. */
  readonly healthy: boolean;
  readonly reasons: readonly string[];
  /** The GPU no longer answers, so what runs on it is lost. On any other unhealthy GPU, the running job may finish. */
  readonly isLost?: true;
  /** Why the GPU is not offered although it may be healthy; null while a job holds it, or once it is proven free. */
  readonly withheld: Withheld | null;
  /** The MIG devices of a GPU that is split: jobs get these, and never the GPU itself. */
  readonly mig?: readonly MigDevice[];
}

export interface MigDevice {
  readonly uuid: string;
  /** `1g.10gb`: its compute slices and its memory. */
  readonly profile: string;
  readonly memoryMiB: number | null;
}

/**
 * Why a GPU is withheld from jobs. `foreign`: a process that gpumesh did not start uses it. gpumesh leaves the
 * process alone, and the GPU is free once it has ended. `quarantined`: an ended job may have left processes on the
 * GPU.
 */
export interface Withheld {
  readonly kind: "foreign" | "quarantined";
  /** The processes on the GPU, or why they are unknown: one line for users. */
  readonly reason: string;
}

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

export interface NetworkInterface {
  readonly name: string;
  readonly address: string;
  /** The subnet in CIDR form, e.g. `10.0.0.0/24`. */
  readonly cidr: string;
  readonly speedMbps: number | null;
  readonly up: boolean;
  /** No network card is below it, as with a VPN. Set only while a gang searches its network. */
  readonly virtual?: true;
}
