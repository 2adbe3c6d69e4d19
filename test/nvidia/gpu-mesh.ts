import { join } from "node:path";
import { type MeshOnHosts, startOnHosts } from "../hosts/mesh-on-hosts.ts";
import { SYSTEM_PYTHON } from "../machine.ts";
import { GpuHost, type GpuHostOptions } from "./gpu-host.ts";

/** The command line of a rank that connects to the others through NCCL. */
export const NCCL_RANK = `${SYSTEM_PYTHON} ${join(import.meta.dirname, "jobs/nccl_rank.py")}`;

export interface GpuMesh extends MeshOnHosts {
  /** The host of node n1, n2 and so on. */
  readonly host: (number: number) => GpuHost;
}

interface GpuMeshOptions extends Pick<GpuHostOptions, "gpus" | "stack"> {
  readonly nodes: number;
  /** Changes a host before its daemon is set up. */
  readonly prepare?: (host: GpuHost, number: number) => void;
}

/** Starts a mesh whose nodes each have that many GPUs. Removes everything again if it rejects. */
export async function startGpuMesh({ nodes, prepare, ...hardware }: GpuMeshOptions): Promise<GpuMesh> {
  const started: GpuHost[] = [];
  const stopHosts = () => Promise.all(started.map((each) => each.stop()));
  const host = (number: number): GpuHost => {
    const found = started[number - 1];
    if (found === undefined) throw new Error(`there is no host ${number}`);
    return found;
  };
  try {
    const on = await startOnHosts(nodes, 2 * hardware.gpus, {
      prepare: async (hosts, number) => {
        started.push(await GpuHost.start({ ...hardware, number, inNetwork: hosts.inNetwork(number) }));
        prepare?.(host(number), number);
      },
      wrap: (_, number) => host(number).wrap,
    });
    const stop = async (): Promise<void> => {
      await on.stop();
      await stopHosts();
    };
    return { ...on, host, stop };
  } catch (error) {
    await stopHosts();
    throw error;
  }
}

/** A job with one rank of this command line on each of its GPUs. */
export function gang(nodeCount: number, gpusPerNode: number, commandLine = NCCL_RANK) {
  return {
    nodeCount,
    gpusPerNode,
    customMpiSettings: { commandLine, processCount: nodeCount * gpusPerNode },
  };
}

/** The ranks that have connected according to a job's output, in order. */
export function connectedRanks(output: string): readonly number[] {
  return [...output.matchAll(/rank (\d+) is connected/g)]
    .map(([, rank]) => Number(rank))
    .toSorted((a, b) => a - b);
}
