import type { NetworkInterface } from "../model/node/inventory.ts";
import { MESH_ADDRESSES, NAT_ADDRESSES, type SurveyedNetwork } from "../model/node/network-survey.ts";

/** A node of a gang, and its current addresses. */
export interface NodeInterfaces {
  readonly name: string;
  /** The interface by which the mesh reaches the node; null if no interface has that address. */
  readonly own: NetworkInterface | null;
  /** The host that it advertises, if that is not the address of `own`. */
  readonly advertised?: string | undefined;
  readonly interfaces: readonly NetworkInterface[];
}

/** One interface of each node of a gang, in the gang's order, over which the nodes may reach each other. */
export interface Network extends Pick<SurveyedNetwork, "name" | "speedMbps"> {
  readonly interfaces: readonly NetworkInterface[];
}

export interface Networks {
  /** The networks to try, the best first: physical ones, then by speed, then the mesh's own, then IPv4. */
  readonly usable: readonly Network[];
  /** The networks that cannot connect all nodes, with the reason. */
  readonly others: readonly SurveyedNetwork[];
}

/** The most networks of each kind. A node tries all of them within its number of probes. */
const NETWORKS_MAX = 8;

/**
 * The subnets in which at least two nodes have an address. If the mesh's own addresses are in several subnets, they
 * count as one more network.
 */
export function networksOf(nodes: readonly NodeInterfaces[]): Networks {
  const own = nodes.flatMap(
    (node) => node.interfaces.find(({ address }) => address === node.own?.address) ?? node.own ?? [],
  );
  const ownSubnets = new Set(own.map(({ cidr }) => cidr));
  const isOwn = (name: string): boolean => name === MESH_ADDRESSES || ownSubnets.has(name);
  const isRouted = own.length === nodes.length && ownSubnets.size > 1;
  const usable: Network[] = isRouted ? [networkOf(MESH_ADDRESSES, own)] : [];
  const others: SurveyedNetwork[] = [];
  for (const [name, present] of membersBySubnet(nodes)) {
    if (present.size < 2 || isLoopback(name)) continue;
    const members = nodes.map((node) => present.get(node));
    const network = networkOf(name, [...present.values()]);
    // The mesh distinguishes nodes by their ports too, so several may be on one machine.
    const reason = absence(nodes, members) ?? (isOwn(name) ? null : sameAddress(nodes, members));
    if (reason === null) usable.push(network);
    else others.push({ name, speedMbps: network.speedMbps, reason });
  }
  const byWorth = (a: Omit<Network, "interfaces">, b: Omit<Network, "interfaces">): number =>
    (b.speedMbps ?? 0) - (a.speedMbps ?? 0) ||
    Number(isOwn(b.name)) - Number(isOwn(a.name)) ||
    Number(a.name.includes(":")) - Number(b.name.includes(":")) ||
    (a.name < b.name ? -1 : 1);
  const direct = usable.toSorted((a, b) => Number(isVirtual(a)) - Number(isVirtual(b)) || byWorth(a, b));
  const mapped = own.map((one, nth) => ({ ...one, address: nodes[nth]?.advertised ?? one.address }));
  const hasNat = own.length === nodes.length && nodes.some(({ advertised }) => advertised !== undefined);
  return {
    usable: [...direct, ...(hasNat ? [networkOf(NAT_ADDRESSES, mapped)] : [])].slice(0, NETWORKS_MAX),
    others: others.toSorted(byWorth).slice(0, NETWORKS_MAX),
  };
}

/** Whether the subnet is `127.0.0.0/8` or `::1/128`, which lead to no other machine. */
export function isLoopback(cidr: string): boolean {
  return cidr.startsWith("127.") || cidr === "::1/128";
}

function isVirtual({ interfaces }: Network): boolean {
  return interfaces.some(({ virtual }) => virtual);
}

function networkOf(name: string, interfaces: readonly NetworkInterface[]): Network {
  const speeds = interfaces.map(({ speedMbps }) => speedMbps);
  const known = speeds.filter((speed) => speed !== null);
  return { name, interfaces, speedMbps: known.length === speeds.length ? Math.min(...known) : null };
}

/**
 * For each subnet, the fastest interface of each node there. Of equally fast ones it is the mesh's own, or else the
 * first.
 */
function membersBySubnet(
  nodes: readonly NodeInterfaces[],
): ReadonlyMap<string, ReadonlyMap<NodeInterfaces, NetworkInterface>> {
  const subnets = new Map<string, Map<NodeInterfaces, NetworkInterface>>();
  for (const node of nodes) {
    const worth = ({ speedMbps, address }: NetworkInterface): number =>
      (speedMbps ?? 0) + (address === node.own?.address ? 0.5 : 0);
    for (const one of node.interfaces) {
      const members = subnets.get(one.cidr) ?? new Map<NodeInterfaces, NetworkInterface>();
      const other = members.get(node);
      if (other === undefined || worth(one) > worth(other)) members.set(node, one);
      subnets.set(one.cidr, members);
    }
  }
  return subnets;
}

function absence(
  nodes: readonly NodeInterfaces[],
  members: readonly (NetworkInterface | undefined)[],
): string | null {
  const absent = nodes.filter((_, index) => members[index] === undefined);
  const [first, ...others] = absent;
  if (first === undefined) return null;
  return others.length === 0
    ? `${first.name} has no address on this network`
    : `${first.name} and ${others.length} other nodes have no address on this network`;
}

/**
 * Two nodes with the same address in the subnet, as every machine has it for its bridge for containers: each node
 * would answer itself.
 */
function sameAddress(
  nodes: readonly NodeInterfaces[],
  members: readonly (NetworkInterface | undefined)[],
): string | null {
  const holders = new Map<string, string>();
  for (const [index, { name }] of nodes.entries()) {
    const address = members[index]?.address ?? "";
    const other = holders.get(address);
    if (other !== undefined) return `${other} and ${name} have the same address on this network: ${address}`;
    holders.set(address, name);
  }
  return null;
}
