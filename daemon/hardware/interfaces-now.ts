import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { networkInterfaces } from "node:os";
import type { NetworkInterface } from "../../model/node/inventory.ts";
import { interfacesOf, reachable } from "./host.ts";

/**
 * The addresses that this machine has now, on links that are up. They may differ from the inventory, because a link may
 * have been lost since. Only the kernel is asked.
 */
export async function readInterfacesNow(): Promise<readonly NetworkInterface[]> {
  const addresses = networkInterfaces();
  const interfaces = reachable(interfacesOf(addresses, new Map())).map((one): NetworkInterface => {
    const ipv6 = addresses[one.name]?.find(({ family }) => family === "IPv6");
    return ipv6?.scopeid ? { ...one, linkLocal: { address: ipv6.address, scopeId: ipv6.scopeid } } : one;
  });
  return Promise.all(
    interfaces.map(async (one) => {
      // `eth0:1` is a further address of eth0.
      const speedMbps = await readPhysicalSpeed(one.name.replace(/:.*/, ""));
      return speedMbps === null ? { ...one, virtual: true } : { ...one, speedMbps: speedMbps || null };
    }),
  );
}

/**
 * The speed of the cards below an interface in Mbit/s; 0 if it is unknown, null if there is no card. A VPN's device
 * reports a made-up speed. Bonds, VLANs and bridges name their members in `lower_*`.
 */
export async function readPhysicalSpeed(name: string, folder = "/sys/class/net"): Promise<number | null> {
  const entries = await readdir(join(folder, name)).catch((): string[] => []);
  // A driver that does not know the speed gives -1 or an error.
  const own = Math.max(0, Number(await readFile(join(folder, name, "speed"), "utf8").catch(() => "0")));
  if (entries.includes("device")) return own;
  const members = entries.flatMap((entry) => /^lower_(.+)/.exec(entry)?.[1] ?? []);
  const speeds = await Promise.all(members.map((member) => readPhysicalSpeed(member, folder)));
  const cards = speeds.filter((speed) => speed !== null);
  const total = cards.reduce((sum, speed) => sum + speed, 0);
  return cards.length === 0 ? null : Math.min(own || total, total);
}
