import { execFile } from "node:child_process";
import { availableParallelism, hostname, type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { promisify } from "node:util";
import type { NetworkInterface } from "../../model/node/inventory.ts";
import { isLinkLocalV6, subnetOf } from "./interfaces.ts";
import { type RdmaReading, readRdmaPorts } from "./rdma.ts";

export interface HostFacts {
  readonly hostname: string;
  /** The number of CPUs that this process may use under its affinity and cgroup quota. */
  readonly cpus: number;
  /** E.g. `AMD EPYC`; null if the processor does not say. */
  readonly cpuModel: string | null;
  /** The memory of the machine, or the memory limit of this process's container if it has one. */
  readonly memoryMiB: number;
  /** How much memory a process may lock once its limit is raised as far as allowed; null for all of it. */
  readonly lockableMemoryKiB: number | null;
  /** One entry for each address of each running interface, at most `interfacesMax`. */
  readonly interfaces: readonly HostInterface[];
  readonly rdma: readonly RdmaReading[];
}

export interface HostInterface {
  readonly name: string;
  /** IPv4 or IPv6, without a zone. */
  readonly address: string;
  /** The subnet, e.g. `10.0.0.0/24`. */
  readonly cidr: string;
  /** Null if the driver does not say, as for loopback and most virtual adapters. */
  readonly speedMbps: number | null;
  readonly up: boolean;
  /** True for a bridge, a container's veth pair or a tunnel. */
  readonly virtual: boolean;
}

export const HOST_LIMITS = { interfacesMax: 256 } as const;

/**
 * Reads the facts of this machine, except its GPUs. The addresses come from the operating system, because
 * systeminformation knows only one of each family for an interface. Speed, state and kind come from systeminformation.
 */
export async function readHost(): Promise<HostFacts> {
  // The package is large and most commands never ask about the host, so it is loaded on the first call.
  const { default: system } = await import("systeminformation");
  const [cpu, memory, adapters, rdma, lockableMemoryKiB] = await Promise.all([
    system.cpu(),
    system.mem(),
    system.networkInterfaces(),
    readRdmaPorts(),
    readLockableMemory(),
  ]);
  return {
    hostname: hostname(),
    cpus: availableParallelism(),
    cpuModel: `${cpu.manufacturer} ${cpu.brand}`.trim() || null,
    memoryMiB: Math.floor(Math.min(memory.total, memoryLimitBytes()) / (1024 * 1024)),
    lockableMemoryKiB,
    interfaces: interfacesOf(networkInterfaces(), adaptersByName(adapters)),
    rdma,
  };
}

/** The facts of systeminformation that are used here. */
interface Adapter {
  readonly speed: number | null;
  readonly operstate: string;
  readonly virtual: boolean;
}

/** Joins the addresses of the operating system with the facts of each adapter. */
export function interfacesOf(
  addresses: Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>,
  adapters: ReadonlyMap<string, Adapter>,
): readonly HostInterface[] {
  const interfaces: HostInterface[] = [];
  for (const [name, infos] of Object.entries(addresses)) {
    const adapter = adapters.get(name);
    for (const { address, cidr } of infos ?? []) {
      const subnet = cidr === null ? null : subnetOf(address, Number(cidr.slice(cidr.indexOf("/") + 1)));
      if (subnet === null || interfaces.length === HOST_LIMITS.interfacesMax) continue;
      const speed = adapter?.speed ?? null;
      interfaces.push({
        name,
        address,
        cidr: subnet,
        speedMbps: speed !== null && speed > 0 ? speed : null,
        // Loopback and tunnels have no carrier, so their state stays `unknown` while they work.
        up: adapter === undefined || adapter.operstate === "up" || adapter.operstate === "unknown",
        virtual: adapter?.virtual ?? false,
      });
    }
  }
  return interfaces;
}

/** The interfaces at whose addresses other machines can reach this one. */
export function reachable(interfaces: readonly HostInterface[]): readonly NetworkInterface[] {
  return interfaces
    .filter(({ address }) => !isLinkLocalV6(address))
    .map(({ name, address, cidr, speedMbps, up }) => ({ name, address, cidr, speedMbps, up }));
}

function adaptersByName(
  adapters: (Adapter & { readonly iface: string }) | readonly (Adapter & { readonly iface: string })[],
): ReadonlyMap<string, Adapter> {
  const list = "iface" in adapters ? [adapters] : adapters;
  return new Map(list.map((adapter) => [adapter.iface, adapter]));
}

/** Has a shell raise the limit, as the shim of each command does, and reads the result. */
async function readLockableMemory(): Promise<number | null> {
  const script = "ulimit -l unlimited 2>/dev/null; ulimit -H -l";
  const { stdout } = await promisify(execFile)("/bin/sh", ["-c", script]);
  return stdout.trim() === "unlimited" ? null : Number(stdout);
}

/** The cgroup limit. Node returns 0 if it does not know the limit, and a number beyond all memory if there is none. */
function memoryLimitBytes(): number {
  return process.constrainedMemory() || Number.POSITIVE_INFINITY;
}
