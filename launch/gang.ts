import { parseAddress } from "../model/text/address.ts";
import type { Attempt, Part } from "../model/job/job.ts";
import type { LaunchInput } from "./launch-input.ts";
import { isLoopback } from "./networks.ts";

/** The part at an index. An index that the gang does not have is a defect of the caller. */
export function partAt(attempt: Attempt, index: number): Part {
  const part = attempt.parts[index];
  if (part === undefined) throw new Error(`The gang of ${attempt.parts.length} parts has no part ${index}`);
  return part;
}

/** The attempt with its nodes at the addresses over which the ranks communicate. */
export function onItsNetwork(attempt: Attempt): Attempt {
  const { parts } = attempt;
  // A single node may advertise an address that it does not have.
  const own = parts.length === 1 && !isOnLoopback(attempt) ? parts.map(({ network }) => network) : undefined;
  const interfaces = attempt.interfaces ?? own;
  if (interfaces === undefined) return attempt;
  const moved = parts.map((part, index) => {
    const network = interfaces[index] ?? null;
    const port = parseAddress(part.address)?.port;
    return network === null || port === undefined
      ? part
      : { ...part, network, address: hostAndPort(network.address, port) };
  });
  return { ...attempt, parts: moved };
}

/**
 * The host by which other nodes reach the part: the advertised one if it is an IP address, else the address of the
 * interface that carries it. Names are the last resort, because not every rendezvous resolves them.
 */
export function hostOf(part: Part): string {
  const advertised = parseAddress(part.address)?.host ?? part.address;
  return isIpAddress(advertised) ? advertised : (part.network?.address ?? advertised);
}

function isIpAddress(host: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(host) || host.includes(":");
}

/** `host:port`, with an IPv6 address in brackets. */
export function hostAndPort(host: string, port: number): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether the nodes are on one machine, as in a development mesh. Programs that listen on all addresses then share its ports. */
export function isOnLoopback({ parts }: Attempt): boolean {
  return parts.some(({ network }) => network !== null && isLoopback(network.cidr));
}

/** The first of 32 ports that only this attempt uses; null if it has whole machines, and with them the usual ports. */
export function privatePorts({ spec, attempt }: LaunchInput): number | null {
  const hasMachines = spec.shape.kind === "wholeNode" && !isOnLoopback(attempt);
  return hasMachines ? null : 10_000 + (attempt.launch.rendezvousPort % 600) * 32;
}
