import type { NetworkInterface } from "../../model/node/inventory.ts";
import { Random } from "../sim/random.ts";

/** How the hosts of a gang are connected, and which interfaces only seem to connect them. */
export interface Layout {
  readonly hosts: number;
  readonly segments: readonly Segment[];
  /** Bridges that every host has with the same address, and that lead nowhere. */
  readonly bridges: readonly { readonly name: string; readonly address: string }[];
  /** For each host, the names of its interfaces in the order in which they are made. */
  readonly order: readonly (readonly string[])[];
  /** The segment whose addresses the mesh uses for the hosts; null if it uses addresses that no interface has. */
  readonly own: number | null;
}

export interface Segment {
  readonly subnet: string;
  readonly speedMbps: number | null;
  /** For each host; null if it is not connected. */
  readonly links: readonly (Link | null)[];
  /** Connections from the first host of each pair to the second are blocked. */
  readonly filters: readonly Filter[];
}

export interface Link {
  readonly name: string;
  readonly address: string;
  /** `unplugged`: its link is down. `astray`: looks healthy, but nobody else is connected to it. */
  readonly state: "well" | "unplugged" | "astray";
}

interface Filter {
  readonly from: number;
  readonly to: number;
  /** Whether the first host gets an error at once, or waits without an answer. */
  readonly isTold: boolean;
}

export const HOSTS_MAX = 5;

/** The same seed always gives the same layout. */
export function makeLayout(seed: number): Layout {
  const random = new Random(`layout ${seed}`);
  const hosts = 2 + random.below(HOSTS_MAX - 1);
  const segments = Array.from({ length: 1 + random.below(4) }, (_, index) =>
    makeSegment(random.fork(`segment ${index}`), hosts, index),
  );
  const bridges = [
    { name: "docker0", address: "172.17.0.1/16" },
    { name: "br-1d7a30c2", address: "172.18.0.1/16" },
    { name: "virbr0", address: "192.168.122.1/24" },
  ].filter(() => random.chance(0.4));
  const order = Array.from({ length: hosts }, (_, host) => {
    const links = segments.flatMap(({ links }) => links[host]?.name ?? []);
    return random.shuffled([...links, ...bridges.map(({ name }) => name)]);
  });
  const reached = [...segments.keys()].filter((index) =>
    segments[index]?.links.every((link) => link !== null),
  );
  return { hosts, segments, bridges, order, own: reached.length === 0 ? null : random.pick(reached) };
}

function makeSegment(random: Random, hosts: number, index: number): Segment {
  const isV6 = random.chance(0.25);
  const kind = random.pick(["eth", "ens", "enp", "ib", "bond", "wg"]);
  const sameNames = random.chance(0.5);
  const faults = ["none", "none", "unplugged", "astray", "filter", "filter", "missing"] as const;
  // The first segment connects every host in some way.
  const fault = random.pick(index === 0 ? faults.slice(0, -1) : faults);
  const victim = random.below(hosts);
  const links = Array.from({ length: hosts }, (_, host): Link | null => {
    if (fault === "missing" && host === victim) return null;
    const name = `${kind}${index}${sameNames ? "" : `n${random.below(90)}`}`;
    const address = isV6 ? `fd00:${index + 1}::${host + 1}/64` : `10.${index + 1}.0.${host + 1}/24`;
    const isHit = host === victim && (fault === "unplugged" || fault === "astray");
    return { name, address, state: isHit ? fault : "well" };
  });
  const to = (victim + 1 + random.below(hosts - 1)) % hosts;
  return {
    subnet: isV6 ? `fd00:${index + 1}::/64` : `10.${index + 1}.0.0/24`,
    speedMbps: random.pick([null, 1_000, 10_000, 100_000]),
    links,
    filters: fault === "filter" ? [{ from: victim, to, isTold: random.chance(0.3) }] : [],
  };
}

/** Whether all hosts can reach each other on this segment. */
export function connectsAll({ links, filters }: Segment): boolean {
  return filters.length === 0 && links.every((link) => link?.state === "well");
}

/** The segment that connects all these interfaces, one of each host; null if there is none. */
export function segmentOf(
  layout: Layout,
  interfaces: readonly (NetworkInterface | undefined)[],
): Segment | null {
  const isThere = ({ links }: Segment): boolean =>
    interfaces.every((one, host) => one !== undefined && links[host]?.address.split("/")[0] === one.address);
  return layout.segments.find(isThere) ?? null;
}

/**
 * The interface that NCCL chooses on a host by itself. It is the first one whose name begins with `ib`. If there is
 * none, it is the first one that is not the loopback, Docker's or libvirt's.
 */
export function naiveChoice(interfaces: readonly NetworkInterface[]): NetworkInterface | undefined {
  return (
    interfaces.find(({ name }) => name.startsWith("ib")) ??
    interfaces.find(({ name }) => !/^(lo|docker|virbr)/.test(name))
  );
}
