import type { Gpu, Inventory } from "../../model/node/inventory.ts";
import {
  type GpuInventory,
  type ReadGpuInventoryOptions,
  readGpuInventory,
  withMissing,
} from "./gpu-inventory.ts";
import { reachable, readHost } from "./host.ts";
import { findTopologyFile } from "./nccl-files.ts";
import { readLinks } from "./nvidia-smi.ts";

export interface ReadInventoryOptions extends ReadGpuInventoryOptions {
  /** The GPUs that an earlier daemon has seen since the boot. */
  readonly known?: readonly Gpu[];
  /** CPU slots to offer to jobs; by default one per CPU. */
  readonly slots?: number | undefined;
}

export interface InventoryReading {
  readonly inventory: Inventory;
  /** The reading that the driver and GPUs of the inventory come from. */
  readonly gpus: GpuInventory;
}

/** Reads what this machine offers to jobs. If its GPUs cannot be read, the rest of the inventory is still valid. */
export async function readInventory(options: ReadInventoryOptions): Promise<InventoryReading> {
  const [host, told, links] = await Promise.all([readHost(), readGpuInventory(options), readLinks(options)]);
  const { known = [] } = options;
  const isAnyMissing = known.some(({ uuid }) => !told.gpus.some((gpu) => gpu.uuid === uuid));
  // A daemon with another PATH may not find nvidia-smi, which proves no loss.
  const gpus = isAnyMissing && told.state !== "absent" ? withMissing(known, told) : told;
  const topologyFile = await findTopologyFile(gpus.gpus);
  const inventory: Inventory = {
    hostname: host.hostname,
    cpus: host.cpus,
    memoryMiB: host.memoryMiB,
    ...(host.lockableMemoryKiB === null ? {} : { lockableMemoryKiB: host.lockableMemoryKiB }),
    slots: options.slots ?? host.cpus,
    gpus: gpus.gpus,
    ...(links?.length === gpus.gpus.length ? { links } : {}),
    interfaces: reachable(host.interfaces),
    ...(topologyFile === null ? {} : { topologyFile }),
    driver: gpus.driver,
  };
  return { inventory, gpus };
}
