import type { NodeFacts, NodeRecord } from "../../model/node/node.ts";
import { RDMA_KINDS, rdmaCapacity, type RdmaCapacity, type RdmaPort } from "../../model/node/rdma.ts";

/**
 * Compares the node's new facts with the old ones, and records if it has fewer or slower RDMA ports. Only its fastest
 * kind of port counts, because jobs use that one.
 *
 * @param at Unix ms
 */
export function withRdmaHistory(node: NodeRecord, { inventory }: NodeFacts, at: number): NodeRecord {
  const { rdmaLoss, ...rest } = node;
  const had = rdmaLoss ?? fastestCapacity(node.facts?.inventory.rdma ?? []);
  if (had === undefined) return node;
  const has = rdmaCapacity(had.kind, inventory.rdma ?? []);
  const isWhole = has.ports >= had.ports && has.rateGbps >= had.rateGbps;
  return isWhole ? rest : { ...rest, rdmaLoss: { since: at, ...had } };
}

function fastestCapacity(ports: readonly RdmaPort[]): RdmaCapacity | undefined {
  return RDMA_KINDS.map((kind) => rdmaCapacity(kind, ports))
    .filter((capacity) => capacity.ports > 0)
    .toSorted((a, b) => b.rateGbps - a.rateGbps)[0];
}
