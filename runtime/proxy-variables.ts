const METADATA_HOSTS = "169.254.169.254,metadata.google.internal";
const OWN_HOSTS = "localhost,127.0.0.1,::1";

/**
 * The proxy settings of this process, in both spellings; empty without a proxy. As in curl, lower case wins and the
 * scheme is optional. A proxy would answer for its own machine, so this machine and its metadata service are exempt.
 */
export function proxyVariables(env: NodeJS.ProcessEnv = process.env): Readonly<Record<string, string>> {
  const read = (name: string): string => (env[name] || env[name.toUpperCase()] || "").trim();
  const proxies = ["http_proxy", "https_proxy"]
    .filter((name) => read(name) !== "")
    .map((name) => [name, read(name).includes("://") ? read(name) : `http://${read(name)}`] as const);
  // Some programs know the wildcard only when it stands alone.
  if (proxies.length === 0 || read("no_proxy") === "*") return {};
  const exempt = [read("no_proxy"), OWN_HOSTS, METADATA_HOSTS].filter((hosts) => hosts !== "").join(",");
  return Object.fromEntries(
    [...proxies, ["no_proxy", exempt] as const].flatMap(([name, value]) => [
      [name, value],
      [name.toUpperCase(), value],
    ]),
  );
}
