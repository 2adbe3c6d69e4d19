import { lookup } from "node:dns/promises";
import { parseAddress } from "../../model/text/address.ts";
import type { DaemonConfig } from "./data-folder.ts";
import { addressTowards } from "./own-address.ts";

type Addresses = Pick<DaemonConfig, "advertise" | "listen">;

export function listenAddress({ advertise, listen = advertise }: Addresses): string {
  return listen;
}

/** Where programs of this machine reach its daemon. Many routers do not lead a public address back to its own machine. */
export function localAddress({ advertise, listen }: Addresses): string {
  return listen?.replace(/^0\.0\.0\.0:/, "127.0.0.1:").replace(/^\[::\]:/, "[::1]:") ?? advertise;
}

/** The address of this machine that carries the mesh's traffic; empty if that is unclear. */
export async function findLocalHost(config: Addresses): Promise<string> {
  const host = parseAddress(listenAddress(config))?.host ?? "";
  if (host === "0.0.0.0" || host === "::") return (await addressTowards(config.advertise)) ?? "";
  return lookup(host).then(
    ({ address }) => address,
    () => "",
  );
}
