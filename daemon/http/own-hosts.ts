import { hostname, networkInterfaces } from "node:os";

export const HOSTS_MAX = 64;

/** The names and addresses by which users may call this machine, the given one first. */
export function ownHosts(host: string): readonly string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((one) => one ?? []);
  // An address with a zone, such as fe80::1%eth0, cannot be in a certificate.
  const found = [host, hostname(), "localhost", ...addresses.map(({ address }) => address)];
  return [...new Set(found)].filter((one) => /^[-.:A-Za-z0-9]+$/.test(one)).slice(0, HOSTS_MAX);
}
