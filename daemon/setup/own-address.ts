import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { parseAddress } from "../../model/text/address.ts";
import { SetupError } from "./data-folder.ts";

/** The addresses of an interface, as `networkInterfaces` of `node:os` gives them. */
type Addresses = readonly { readonly address: string; readonly family: string; readonly internal: boolean }[];

/** The address from which this machine reaches `peer`, a `host:port`. Sends nothing. */
export async function addressTowards(peer: string): Promise<string | null> {
  const address = parseAddress(peer);
  if (address === null) return null;
  const socket = createSocket(address.host.includes(":") ? "udp6" : "udp4");
  try {
    // For UDP, this only chooses a route and with it the machine's own address (udp(7)).
    socket.connect(address.port, address.host);
    await once(socket, "connect");
    return socket.address().address;
  } catch {
    return null;
  } finally {
    socket.close();
  }
}

/** The address of this machine for the other machines of a mesh. Throws a SetupError if it is not clear which it is. */
export function ownAddress(): string {
  const read = (path: string): string => {
    try {
      return readFileSync(path, "utf8");
    } catch {
      return "";
    }
  };
  const found = chooseAddress(networkInterfaces(), read("/proc/net/route"), read("/proc/net/ipv6_route"));
  if (found.length === 1 && found[0] !== undefined) return found[0];
  throw new SetupError(
    found.length === 0
      ? "this machine has no address that other machines can reach: connect it to a network, or give an address with --advertise"
      : `this machine has several addresses: ${found.join(", ")}. Use --advertise to choose the address that the other machines can reach`,
  );
}

/**
 * The first address on the interface of the default route; without such a route, all addresses of the machine that are
 * not for itself alone.
 *
 * @param routes the text of `/proc/net/route`
 * @param routes6 the text of `/proc/net/ipv6_route`
 */
export function chooseAddress(
  interfaces: Readonly<Record<string, Addresses | undefined>>,
  routes: string,
  routes6: string,
): readonly string[] {
  const on = (name: string | undefined, family: string): readonly string[] =>
    (interfaces[name ?? ""] ?? [])
      .filter(
        (each) => !each.internal && each.family === family && !/^(fe80:|169\.254\.)/i.test(each.address),
      )
      .map((each) => each.address);
  const byRoute = [
    ...on(defaultInterface(routes), "IPv4").slice(0, 1),
    ...on(defaultInterface6(routes6), "IPv6").slice(0, 1),
  ];
  if (byRoute[0] !== undefined) return [byRoute[0]];
  const names = Object.keys(interfaces);
  const all = names.flatMap((name) => on(name, "IPv4"));
  return all.length > 0 ? all : names.flatMap((name) => on(name, "IPv6"));
}

/** Lines of Iface, Destination, Gateway, Flags, RefCnt, Use, Metric, Mask, ..., with addresses in hexadecimal. */
function defaultInterface(routes: string): string | undefined {
  const rows = routes.split("\n").map((line) => line.trim().split(/\s+/));
  return rows
    .filter((row) => row[1] === "00000000" && row[7] === "00000000")
    .toSorted((a, b) => Number(a[6]) - Number(b[6]))[0]?.[0];
}

/** Lines of destination, its prefix length, source, its prefix length, next hop, metric, ..., interface; in hexadecimal. */
function defaultInterface6(routes: string): string | undefined {
  const rows = routes.split("\n").map((line) => line.trim().split(/\s+/));
  return rows
    .filter((row) => row[0] === "0".repeat(32) && row[1] === "00" && row[9] !== "lo")
    .toSorted((a, b) => Number.parseInt(a[5] ?? "", 16) - Number.parseInt(b[5] ?? "", 16))[0]?.[9];
}
