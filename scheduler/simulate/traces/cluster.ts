import { nodeId, DEFAULT_POOL } from "../../../model/ids.ts";
import { FORMAT } from "../../../model/format.ts";
import type { NodeFacts } from "../../../model/node/node.ts";
import { numberIn } from "./cell.ts";
import { hasColumn, readCsv } from "./csv.ts";
import { TraceFault } from "./trace-fault.ts";

/** The number of GPUs of each machine. */
export type Cluster = readonly number[];

export const MACHINES_MAX = 100_000;

/** `8x4`: eight machines with four GPUs each. Null for any other text. */
export function parseClusterSize(text: string): Cluster | null {
  const [, machines, gpus] = /^(\d{1,6})x(\d{1,4})$/i.exec(text.trim()) ?? [];
  const [count, each] = [Number(machines), Number(gpus)];
  return count >= 1 && count <= MACHINES_MAX && each >= 1 ? Array<number>(count).fill(each) : null;
}

/**
 * Reads a table of switches and machines as Muri's simulator takes it (`num_switch`, `num_node_p_switch`,
 * `num_gpu_p_node`), or one with a row for each machine and a column `gpu`.
 */
export function readCluster(text: string): Cluster {
  if (hasColumn(text, "gpu"))
    return readCsv(text, ["gpu"]).map((row) => numberIn(row.cell("gpu"), { whole: true }));
  if (!hasColumn(text, "num_switch"))
    throw new TraceFault(
      1,
      1,
      "expected a table of machines: with the column gpu, or with num_switch, num_node_p_switch and num_gpu_p_node",
    );
  return readCsv(text, ["num_switch", "num_node_p_switch", "num_gpu_p_node"]).flatMap((row) => {
    const numberOf = (name: string): number => numberIn(row.cell(name), { whole: true, least: 1 });
    const machines = numberOf("num_switch") * numberOf("num_node_p_switch");
    return Array<number>(Math.min(machines, MACHINES_MAX)).fill(numberOf("num_gpu_p_node"));
  });
}

/** The same machines as their daemons would describe them, with a CPU slot for each GPU. */
export function machinesOf(cluster: Cluster): readonly NodeFacts[] {
  return cluster.map((gpus, number) => {
    const name = `node-${String(number + 1).padStart(6, "0")}`;
    return {
      id: nodeId(name),
      address: `${name}:7400`,
      network: null,
      pool: DEFAULT_POOL,
      spot: false,
      failureDomain: null,
      bootId: "simulated",
      version: "simulated",
      format: FORMAT,
      inventory: {
        hostname: name,
        cpus: gpus,
        memoryMiB: 1_024,
        slots: gpus,
        gpus: Array.from({ length: gpus }, (_, index) => ({
          uuid: `${name}-${index}`,
          index,
          name: "GPU",
          memoryMiB: 81_559,
          pciBusId: "",
          minorNumber: index,
          healthy: true,
          reasons: [],
          withheld: null,
        })),
        interfaces: [],
        driver: null,
      },
    };
  });
}
