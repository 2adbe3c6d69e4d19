import type { Volume } from "../../model/job/volume.ts";

type Address = Pick<Volume, "source" | "path" | "endpoint">;

/**
 * Whether a volume could not be mounted because its server is down or out of reach. Wrong credentials, names and shares
 * are none, because they do not pass by themselves.
 */
export function isServerDown(error: string, volume: Address): boolean {
  return toolSays(unreachable, error, volume);
}

/** Whether the error has these words outside the volume's own names, which tools repeat in any place. */
export function toolSays(words: RegExp, error: string, { source, path, endpoint = "" }: Address): boolean {
  // A folder keeps its slash, which tells it from the same words of the tool.
  const parts = `${source}:${endpoint}:/${path}`.match(/(?:(?<!\/)\/)?[^/:'"]+/g) ?? [];
  // Other names stay: a server `refused` must not cut "Connection refused" short.
  const misleading = [source, `volume ${path}`, ...parts].filter((name) => words.test(name));
  const longestFirst = misleading.toSorted((one, other) => other.length - one.length);
  return words.test(longestFirst.reduce((text, name) => text.replaceAll(name, ""), error));
}

const unreachable = new RegExp(
  [
    // Errors of the system (strerror(3)), as mount.nfs, mount.cifs, sshfs and Go's programs pass them on.
    "connection refused|connection timed out|connection reset by peer|broken pipe",
    "no route to host|network is unreachable|host is down|operation now in progress",
    // Go's net and http.
    "i/o timeout|TLS handshake timeout|context deadline exceeded|Client\\.Timeout|server misbehaving|unexpected EOF",
    // mount.cifs (mount.cifs.c, mount_retry).
    "could not connect to|unable to find suitable address",
    // Node's names, which the mesh's own connections report.
    "ECONNREFUSED|ECONNRESET|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|no connection established",
    // S3, Azure Blob and WebDAV. A number alone is no status.
    "Service ?Unavailable|SlowDown|ServerBusy|Bad ?Gateway|Gateway ?Time-?out",
    "(?:status|code|error|response|HTTP[/.\\d]*)[:= ]+50[234]\\b|\\b50[234] (?:Service|Slow Down|Proxy)",
    // This daemon's own words.
    "does not answer|does not mount within|does not end within",
  ].join("|"),
  "i",
);
