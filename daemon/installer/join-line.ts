/** Where a new machine gets the installer, and the key that the port must show. */
export type InstallerEndpoint = {
  /** E.g. `https://10.0.0.4:7481`. */
  readonly url: string;
  readonly pin: string;
};

/** The one line that sets up an empty machine and lets it join. */
export function joinLine({ url, pin }: InstallerEndpoint, token: string): string {
  return `curl -fsSk --pinnedpubkey '${pin}' ${url}/install | sudo sh -s -- join ${token}`;
}

/** The URL of the port on this host, which may be an IPv6 address. */
export function urlOf(host: string, port: number): string {
  return `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
}
