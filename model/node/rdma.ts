import type * as schemas from "../schemas.ts";

/** Ports of different kinds do not reach each other. Among equally fast kinds, the first is preferred. */
export const RDMA_KINDS = ["InfiniBand", "EFA", "RoCE"] as const;
export type RdmaKind = (typeof RDMA_KINDS)[number];

/** A port of an adapter for remote direct memory access. */
export type RdmaPort = NonNullable<schemas.Inferred<typeof schemas.inventory>["rdma"]>[number];

/** The number and total rate of a node's active ports of one kind. It has no names: they may change at a boot. */
export interface RdmaCapacity {
  readonly kind: RdmaKind;
  readonly ports: number;
  readonly rateGbps: number;
}

/** The capacity that a node had before a port went down or became slower. */
export interface RdmaLoss extends RdmaCapacity {
  /** Unix ms. */
  readonly since: number;
}

export function rdmaCapacity(kind: RdmaKind, ports: readonly RdmaPort[]): RdmaCapacity {
  const active = ports.filter((port) => port.up && port.kind === kind);
  return { kind, ports: active.length, rateGbps: totalRateGbps(active) };
}

export function totalRateGbps(ports: readonly Pick<RdmaPort, "rateGbps">[]): number {
  return ports.reduce((sum, { rateGbps }) => sum + rateGbps, 0);
}

export function describeRdmaLoss(node: string, had: RdmaLoss, ports: readonly RdmaPort[] = []): string {
  const has = rdmaCapacity(had.kind, ports);
  const state = `${has.ports} of ${had.ports} ports are up, with ${has.rateGbps} of ${had.rateGbps} Gbit/s`;
  return `${had.kind} is degraded: ${state}; check them with ibv_devinfo, or accept it: gpumesh node clear ${node} --reason TEXT`;
}
