import type { Node__Output as Node } from "../../../proto/gen/gpumesh/v1/Node.ts";
import { parseAddress } from "../../../model/text/address.ts";
import { defaultPartition } from "../partition.ts";
import type { Cluster } from "./cluster.ts";

/** The short name of each state in sinfo, and its name in scontrol. */
export const NODE_STATES = {
  down: ["down", "DOWN"],
  draining: ["drng", "MIXED+DRAIN"],
  drained: ["drain", "IDLE+DRAIN"],
  mixed: ["mix", "MIXED"],
  allocated: ["alloc", "ALLOCATED"],
  idle: ["idle", "IDLE"],
  powering_up: ["pow_up", "IDLE+POWERING_UP"],
} as const;

/** A node in Slurm's terms. Its CPUs are its slots. */
export type NodeRow = Readonly<ReturnType<typeof nodeRow>>;

/** A pool with all or some of its nodes. */
export interface Partition {
  readonly name: string;
  readonly isDefault: boolean;
  readonly nodes: readonly NodeRow[];
}

export async function readPartitions(cluster: Cluster): Promise<readonly Partition[]> {
  const [pools, nodes] = await Promise.all([cluster.pools(), cluster.nodes()]);
  const order = new Intl.Collator("en", { numeric: true });
  const byPool = Map.groupBy(
    nodes.map(nodeRow).toSorted((a, b) => order.compare(a.name, b.name)),
    ({ pool }) => pool,
  );
  return pools.map(({ name }) => ({
    name,
    isDefault: name === defaultPartition(pools),
    nodes: byPool.get(name) ?? [],
  }));
}

export function sum(nodes: readonly NodeRow[], count: (node: NodeRow) => number): number {
  return nodes.reduce((total, node) => total + count(node), 0);
}

function nodeRow(node: Node) {
  const state = nodeState(node);
  const isUp = state === "idle" || state === "mixed" || state === "allocated";
  return {
    ...node,
    state,
    isUp,
    reason: isUp ? "none" : node.drain?.reason || node.reason || node.state,
    host: parseAddress(node.address)?.host ?? node.address,
    features: node.labels.join(",") || "(null)",
    gres: node.gpus.length > 0 ? `gpu:${node.gpus.length}` : "(null)",
    gpusUsed: node.gpus.filter(({ jobIds }) => jobIds.length > 0).length,
  };
}

function nodeState({ state, drain, jobs, slots, slotsUsed }: Node): keyof typeof NODE_STATES {
  if (state === "lost") return "down";
  if (state === "joining" || state === "preparing") return "powering_up";
  if (drain || (state !== "idle" && state !== "busy")) return jobs.length > 0 ? "draining" : "drained";
  if (jobs.length === 0) return "idle";
  return slotsUsed < slots ? "mixed" : "allocated";
}
