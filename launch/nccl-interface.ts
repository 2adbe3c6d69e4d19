import type { NetworkInterface } from "../model/node/inventory.ts";
import type { Network, NodeInterfaces } from "./networks.ts";

/** NCCL reads no more names than this (`MAX_IFS`). */
export const NAMES_MAX = 16;

interface NcclInterface {
  /** The value of NCCL_SOCKET_IFNAME. */
  readonly pattern: string;
  /** The address that NCCL takes with it. */
  readonly taken: NetworkInterface;
}

/**
 * Brings NCCL as close as possible to the wanted address. It takes the first address of an interface, and reads
 * `eth0:1` as `eth0` with a port (`ncclOsFindInterfaces`, `parseStringList`). So a label is chosen only by excluding all
 * other names, and cannot be excluded itself.
 *
 * @param all the node's addresses, in the kernel's order
 */
export function selectForNccl(wanted: NetworkInterface, all: readonly NetworkInterface[]): NcclInterface {
  const family = all.filter(({ address }) => address.includes(":") === wanted.address.includes(":"));
  const first = (name: string): NetworkInterface => family.find((one) => one.name === name) ?? wanted;
  const others = [...new Set(family.map(({ name }) => name))].filter((name) => name !== wanted.name);
  const canExclude = others.length > 0 && others.length <= NAMES_MAX && !others.some(isLabel);
  if (isLabel(wanted.name) && canExclude)
    return { pattern: `^=${others.join(",")}`, taken: first(wanted.name) };
  return { pattern: `=${wanted.name}`, taken: first(wanted.name.replace(/:.*/, "")) };
}

/** The addresses that NCCL takes instead of the network's; null if it takes the network's own. */
export function divertedByNccl(
  network: Network,
  nodes: readonly Pick<NodeInterfaces, "interfaces">[],
): Network | null {
  const interfaces = network.interfaces.map(
    (one, index) => selectForNccl(one, nodes[index]?.interfaces ?? []).taken,
  );
  const areSame = interfaces.every(({ address }, index) => address === network.interfaces[index]?.address);
  return areSame ? null : { ...network, interfaces };
}

/**
 * The link-local addresses that NCCL takes on the network's interfaces with `AF_INET6`; null if they cannot work. A rank
 * sends its address with the index of its interface (`ncclSocketAddress`), so all nodes must have the same index.
 */
export function linkLocalForNccl(network: Network): Network | null {
  const scopeId = network.interfaces[0]?.linkLocal?.scopeId;
  const interfaces = network.interfaces.flatMap(({ linkLocal, ...one }) =>
    linkLocal && linkLocal.scopeId === scopeId ? { ...one, address: `${linkLocal.address}%${one.name}` } : [],
  );
  return interfaces.length === network.interfaces.length ? { ...network, interfaces } : null;
}

/** Whether the name is that of a further address, such as `eth0:1`. */
export function isLabel(name: string): boolean {
  return name.includes(":");
}
