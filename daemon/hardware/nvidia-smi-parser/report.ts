/** The output of `nvidia-smi -q` as a typed model. Values that the driver does not give are null, never 0. */
export interface NvidiaSmiReport {
  readonly driver: string | null;
  /** The highest CUDA version that the driver supports, e.g. `13.0`; null before driver 410. */
  readonly cudaVersion: string | null;
  /** In PCI bus order, which is the order of `index`. The document may have another order. */
  readonly gpus: readonly ParsedGpu[];
  /** What could not be read, written for an operator; at most `problemsMax` entries. */
  readonly problems: readonly string[];
}

export interface ParsedGpu {
  /**
   * Rank in PCI bus order among all GPUs of the document, from 0: the index that CUDA uses under
   * `CUDA_DEVICE_ORDER=PCI_BUS_ID`.
   */
  readonly index: number;
  /** The scheduler assigns GPUs to jobs by uuid. Null if the GPU no longer reports one; it is then unhealthy. */
  readonly uuid: string | null;
  readonly name: string | null;
  /** The size of the frame buffer. */
  readonly memoryMiB: number | null;
  readonly memoryUsedMiB: number | null;
  /** `DDDDDDDD:BB:DD.F` in upper-case hexadecimal. */
  readonly pciBusId: string | null;
  /** The N of `/dev/nvidiaN`, which may differ from `index`; null on Windows. */
  readonly minorNumber: number | null;
  /** Such as `WDDM`. Only the driver of Windows has one, also under WSL. */
  readonly driverModel: string | null;
  readonly mig: Mig;
  readonly ecc: Ecc;
  readonly remappedRows: RemappedRows;
  readonly retiredPages: RetiredPages;
  /**
   * The step that the driver asks for to repair this GPU: `None`, `Reset`, `Reboot`, `Drain P2P` or `Drain and Reset`.
   * Drivers before 570 give it in `gpu_reset_status`. Null if the driver gives neither.
   */
  readonly recoveryAction: string | null;
  readonly fabric: Fabric;
  /** The hardware slowdowns that were active during the reading, e.g. `hw_thermal_slowdown`. */
  readonly slowdowns: readonly string[];
  /** Null on a GPU in MIG mode. */
  readonly utilization: { readonly gpuPercent: number | null; readonly memoryPercent: number | null };
  readonly temperature: { readonly gpuC: number | null; readonly memoryC: number | null };
  readonly power: { readonly drawW: number | null; readonly limitW: number | null };
  readonly processes: readonly GpuProcess[];
  readonly health: GpuHealth;
  /** The GPU has fallen off the bus, and everything that ran on it is lost. */
  readonly isLost: boolean;
  /** Its compute mode allows one context (nvidia-smi(1)). */
  readonly isExclusive: boolean;
}

export type MigMode = "enabled" | "disabled" | "unsupported";

export interface Mig {
  readonly mode: MigMode;
  /** The mode after the next reset. */
  readonly pendingMode: MigMode;
  readonly devices: readonly MigDevice[];
}

export interface MigDevice {
  readonly gpuInstanceId: number | null;
  readonly computeInstanceId: number | null;
  /** The index of the device on its GPU. Together with the GPU's uuid it identifies the device in `nvidia-smi -L`. */
  readonly index: number;
  readonly memoryMiB: number | null;
  /** `nvidia-smi -q` gives neither uuid nor profile. Both are null until they are added from `nvidia-smi -L`. */
  readonly uuid: string | null;
  /** `1g.10gb` */
  readonly profile: string | null;
}

/** Error counts. Volatile counts begin when the driver is loaded; aggregate counts cover the life of the GPU. */
export interface Ecc {
  readonly enabled: boolean | null;
  readonly volatileCorrectable: number | null;
  readonly volatileUncorrectable: number | null;
  readonly aggregateCorrectable: number | null;
  readonly aggregateUncorrectable: number | null;
  readonly sramThresholdExceeded: boolean | null;
  readonly unrepairableMemory: boolean | null;
  /** The next reset repairs a memory channel or a TPC. */
  readonly repairPending: boolean | null;
}

export interface RemappedRows {
  readonly correctable: number | null;
  readonly uncorrectable: number | null;
  readonly pending: boolean | null;
  readonly failure: boolean | null;
}

export interface RetiredPages {
  readonly singleBit: number | null;
  readonly doubleBit: number | null;
  readonly pending: boolean | null;
}

/** The state of the NVLink fabric of an NVSwitch machine. On other machines all values are null. */
export interface Fabric {
  /** Cluster UUID and clique id, if NVLink leads to other machines. */
  readonly domain?: string;
  readonly state: string | null;
  readonly status: string | null;
  /** `Healthy`, `Unhealthy` or `Limited Capacity`. */
  readonly summary: string | null;
  readonly bandwidth: string | null;
  readonly routeUnhealthy: boolean | null;
}

export interface GpuProcess {
  readonly pid: number;
  readonly name: string;
  readonly type: "compute" | "graphics" | "both" | "unknown";
  readonly usedMemoryMiB: number | null;
}

/**
 * `healthy`: there is nothing to report. `degraded`: jobs may run, but an operator should do what the reasons say.
 * `unhealthy`: no job may be placed on this GPU.
 */
export interface GpuHealth {
  readonly verdict: "healthy" | "degraded" | "unhealthy";
  readonly reasons: readonly string[];
}

/** The limits for one document. A machine with 8 B200 GPUs writes about 360,000 characters. */
export const REPORT_LIMITS = {
  queryCharsMax: 8 * 1024 * 1024,
  gpusMax: 64,
  migDevicesMax: 64,
  processesMax: 4096,
  problemsMax: 64,
  wordCharsMax: 256,
} as const;
