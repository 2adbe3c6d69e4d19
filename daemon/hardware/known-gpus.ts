/** A disposable file with the GPUs of this boot. nvidia-smi cannot tell the uuid of one that was lost while no daemon ran. */
import { z } from "zod";
import { readDisposable, writeDisposable } from "../../runtime/node-files.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import { gpu } from "../../model/schemas.ts";
import type { GpuInventory } from "./gpu-inventory.ts";

const knownGpus = z.object({ bootId: z.string(), gpus: z.array(gpu) });

export function readKnownGpus(file: string, bootId: string): readonly Gpu[] {
  const known = readDisposable(file, (text) => knownGpus.parse(JSON.parse(text)));
  return known?.bootId === bootId ? known.gpus : [];
}

/** Leaves out a lost GPU that the driver has dropped too, so that a restart forgets one that was removed on purpose. */
export function writeKnownGpus(file: string, bootId: string, { gpus, lost = [] }: GpuInventory): void {
  const attached = gpus.filter(({ isLost, pciBusId }) => isLost !== true || lost.includes(pciBusId));
  if (gpus.length > 0) writeDisposable(file, JSON.stringify({ bootId, gpus: attached }));
}
