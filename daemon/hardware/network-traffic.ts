import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Bytes since the machine started. */
export interface Traffic {
  readonly received: number;
  readonly sent: number;
}

export interface TrafficByTransport {
  /** Through the kernel, which is nearly all TCP. */
  readonly tcp: Traffic;
  /** Null if no port counts it. */
  readonly rdma: Traffic | null;
}

const RDMA_WORD_BYTES = 4;
/** ARPHRD_INFINIBAND, the type of interfaces for IP over InfiniBand. */
const IPOIB_TYPE = 32;
const BYTE_COUNTERS = ["rx_bytes", "tx_bytes"] as const;

/** All traffic through the machine's network cards. */
export function networkTraffic(): Traffic {
  const { tcp, rdma } = trafficByTransport();
  return sum([tcp, rdma]);
}

/**
 * Reads the counters of the network cards. Virtual interfaces, such as bridges, would count the same bytes again.
 *
 * @param root where sysfs has its classes of devices
 */
export function trafficByTransport(root = "/sys/class"): TrafficByTransport {
  const cards = pathsIn(join(root, "net")).filter((card) => existsSync(join(card, "device")));
  const readCard = (card: string): Traffic | null => traffic(join(card, "statistics"), BYTE_COUNTERS, 1);
  const tcp = sum(cards.map(readCard));
  const ports = pathsIn(join(root, "infiniband"))
    .flatMap((adapter) => pathsIn(join(adapter, "ports")))
    .flatMap((port) => readPort(port) ?? []);
  if (ports.length === 0) return { tcp, rdma: null };
  // An InfiniBand port also counts the IP packets that it carries.
  const ipoib = cards.filter((card) => readNumber(join(card, "type")) === IPOIB_TYPE);
  return { tcp, rdma: subtractTraffic(sum(ports), sum(ipoib.map(readCard))) };
}

export function subtractTraffic(all: Traffic, part: Traffic): Traffic {
  return { received: all.received - part.received, sent: all.sent - part.sent };
}

/** EFA has only counters of its own. */
function readPort(port: string): Traffic | null {
  return (
    traffic(join(port, "counters"), ["port_rcv_data", "port_xmit_data"], RDMA_WORD_BYTES) ??
    traffic(join(port, "hw_counters"), BYTE_COUNTERS, 1)
  );
}

function traffic(folder: string, files: readonly [string, string], unitBytes: number): Traffic | null {
  const [received = NaN, sent = NaN] = files.map((name) => readNumber(join(folder, name)) * unitBytes);
  return Number.isNaN(received + sent) ? null : { received, sent };
}

function sum(all: readonly (Traffic | null)[]): Traffic {
  return {
    received: all.reduce((total, one) => total + (one?.received ?? 0), 0),
    sent: all.reduce((total, one) => total + (one?.sent ?? 0), 0),
  };
}

/** NaN if the interface has just gone, or its driver does not count. */
function readNumber(file: string): number {
  try {
    return Number(readFileSync(file, "latin1"));
  } catch {
    return NaN;
  }
}

function pathsIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}
