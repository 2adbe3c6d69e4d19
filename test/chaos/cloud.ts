import type { Mesh } from "../../cli/client/client.ts";
import { providerPrograms, type Cloud } from "../install/cloud.ts";

export const POOL = "cloud";

/** Gives the mesh an autoscaling pool of one machine. */
export async function openPool(cloud: Cloud, mesh: Mesh, address: string): Promise<void> {
  await cloud.open({ port: 80, host: address });
  await mesh.setProvider(POOL, providerPrograms(`http://${address}`));
  await mesh.createPool(POOL, { provider: POOL, spotMost: 1, cpus: 1, memoryMib: 1_024, idleSeconds: 30 });
}
