import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Bytes since the machine started. */
export interface Traffic {
  readonly received: number;
  readonly sent: number;
}

const RDMA_WORD_BYTES = 4;

/**
 * What has gone through the machine's network cards. Virtual interfaces, such as bridges, would count it again. The kernel
 * does not see RDMA, so the cards count that apart.
 *
 * @param root where sysfs has its classes of devices
 */
export function networkTraffic(root = "/sys/class"): Traffic {
  const cards = namesIn(join(root, "net")).map((name) => join(root, "net", name));
  const seen = cards
    .filter((card) => existsSync(join(card, "device")))
    .map((card) => traffic(join(card, "statistics"), ["rx_bytes", "tx_bytes"], 1));
  const rdma = namesIn(join(root, "infiniband")).flatMap((name) => {
    const ports = join(root, "infiniband", name, "ports");
    const files = ["port_rcv_data", "port_xmit_data"] as const;
    return namesIn(ports).map((port) => traffic(join(ports, port, "counters"), files, RDMA_WORD_BYTES));
  });
  const all = [...seen, ...rdma];
  return {
    received: all.reduce((sum, { received }) => sum + received, 0),
    sent: all.reduce((sum, { sent }) => sum + sent, 0),
  };
}

function traffic(folder: string, [received, sent]: readonly [string, string], unitBytes: number): Traffic {
  const count = (name: string): number => Number(readFileSync(join(folder, name), "latin1")) * unitBytes;
  try {
    return { received: count(received), sent: count(sent) };
  } catch {
    // The interface has just gone, or its driver does not count.
    return { received: 0, sent: 0 };
  }
}

function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}
