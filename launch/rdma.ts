import type { NetworkSurvey } from "../model/node/network-survey.ts";
import { RDMA_KINDS, totalRateGbps, type RdmaKind } from "../model/node/rdma.ts";

/** A port of an RDMA adapter whose link is up. */
export interface RdmaLink {
  /** As NCCL names it, e.g. `mlx5_0:1`. */
  readonly name: string;
  /** Null for a port that NCCL would take although it reaches no other node. */
  readonly kind: RdmaKind | null;
  /** 0 if unknown. */
  readonly rateGbps: number;
  /** Its InfiniBand partition keys; empty if unknown. */
  readonly partitionKeys: readonly number[];
  /** The index of its RoCE address in the port's table of addresses (GID index); 0 if it has none. */
  readonly gidIndex: number;
  /** That address, e.g. `10.1.0.4`; empty or absent if unknown. */
  readonly address?: string;
}

export interface RdmaNode {
  readonly name: string;
  readonly links: readonly RdmaLink[];
}

export interface RdmaChoice {
  /** The ports that NCCL must use on each node; null if its own choice is right. */
  readonly ports: readonly (readonly string[])[] | null;
  /** The kinds that would be faster, and why they do not connect the gang. */
  readonly rejected: NetworkSurvey;
}

/**
 * Chooses the kind of port with the highest total rate that connects all nodes. By itself NCCL takes every active port,
 * and ranks with ports of different kinds wait for each other for ever.
 */
export function chooseRdma(nodes: readonly RdmaNode[]): RdmaChoice {
  const fabrics = RDMA_KINDS.flatMap((kind) => {
    const members = nodes.map(({ name, links }) => ({
      name,
      links: withoutManagementPorts(links.filter((link) => link.kind === kind)),
    }));
    const rates = members.flatMap(({ links }) => (links.length === 0 ? [] : totalRateGbps(links)));
    if (rates.length === 0) return [];
    return {
      kind,
      members,
      rateGbps: Math.min(...rates),
      reason: whyAbsent(members) ?? whyPartitioned(members),
    };
  }).toSorted((a, b) => b.rateGbps - a.rateGbps);
  const chosen = fabrics.find(({ reason }) => reason === null);
  const rejected = fabrics
    .slice(0, chosen && fabrics.indexOf(chosen))
    .map(({ kind, rateGbps, reason }) => ({ name: kind, speedMbps: rateGbps * 1_000 || null, reason }));
  const usesAll = nodes.every(
    ({ links }, index) => links.length === (chosen?.members[index]?.links.length ?? 0),
  );
  // Only the plugin aws-ofi-nccl drives EFA, and it finds the ports itself (nccl, src/transport/net_ib/init.cc).
  if (usesAll || chosen?.kind === "EFA") return { ports: null, rejected };
  const ports = nodes.map((_, index) => chosen?.members[index]?.links.map(({ name }) => name) ?? []);
  return { ports, rejected };
}

export const SLOWER_FACTOR_MAX = 4;

/** A ConnectX card shows an RDMA port whether or not its network carries RoCE (NVIDIA/nccl#426). */
function withoutManagementPorts(links: readonly RdmaLink[]): readonly RdmaLink[] {
  const addressed = links.filter(({ gidIndex }) => gidIndex > 0);
  const fastest = Math.max(...addressed.map(({ rateGbps }) => rateGbps));
  // Only IPv4 addresses are known.
  return addressed.length === 0
    ? links
    : addressed.filter(({ rateGbps }) => rateGbps * SLOWER_FACTOR_MAX >= fastest);
}

function whyAbsent(members: readonly RdmaNode[]): string | null {
  const absent = members.find(({ links }) => links.length === 0);
  return absent === undefined ? null : `${absent.name} has no active port`;
}

/** The highest bit of a partition key. Two members without it do not reach each other. */
const FULL_MEMBER = 0x8000;

/** Azure gives each scale set a partition, and makes all machines limited members of the default one. */
function whyPartitioned(members: readonly RdmaNode[]): string | null {
  const known = members
    .map(({ name, links }) => ({ name, keys: new Set(links.flatMap(({ partitionKeys }) => partitionKeys)) }))
    .filter(({ keys }) => keys.size > 0);
  const [first, second] = known;
  if (first === undefined || second === undefined) return null;
  const connectsAll = (key: number): boolean => {
    const others = known.filter(({ keys }) => !keys.has(key | FULL_MEMBER));
    return others.length <= 1 && others.every(({ keys }) => keys.has(key & ~FULL_MEMBER));
  };
  if (first.keys.values().some(connectsAll)) return null;
  const other = known.find(({ keys }) => !keys.isSupersetOf(first.keys)) ?? second;
  const examples = [first, other].map(
    ({ name, keys }) => `${name} has key 0x${Math.max(...keys).toString(16)}`,
  );
  return `the nodes share no partition (${examples.join(", ")}); on Azure, put them in one availability set or uniform scale set`;
}

/**
 * The GID index at which all ports that NCCL uses on a node have their RoCE address; undefined if it differs between
 * ports, and for InfiniBand. By default, NCCL before 2.21 uses index 0, which leads nowhere. Newer versions find the
 * right index by themselves.
 *
 * @param used the names of the ports in use; undefined for all
 */
export function gidIndexForAll(
  links: readonly RdmaLink[],
  used: readonly string[] | undefined,
): number | undefined {
  const ports = links.filter(({ name }) => used === undefined || used.includes(name));
  const [index = 0, ...others] = new Set(ports.map(({ kind, gidIndex }) => (kind === "RoCE" ? gidIndex : 0)));
  return index > 0 && others.length === 0 ? index : undefined;
}
