import { hash } from "node:crypto";
import { hostOf, partAt } from "../../../launch/gang.ts";
import { listHubRepos } from "../../../launch/hub.ts";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { canMount } from "../../executor/processes/own-mounts.ts";
import type { AssignedEntry } from "../ledger.ts";

/** IANA has not assigned it. Only root can listen there, so no user can pose as the hub while the daemon restarts. */
export const PRIVILEGED_PORT = 299;
/** Above the ports that Linux gives to outgoing connections. */
export const HIGH_PORTS = { first: 61_000, count: 4_536 };

/**
 * A part's `HF_ENDPOINT`: a loopback address of its own, and a secret path. Undefined for a job without a repository of the hub.
 *
 * The URL follows from the attempt's token, so the next daemon needs no record of it. All machines of a gang have the same one, because
 * launchers such as horovodrun pass the first node's variables on.
 */
export function deriveEndpointUrl({
  spec,
  attempt,
  partIndex,
}: Pick<AssignedEntry, "spec" | "attempt" | "partIndex">): string | undefined {
  if (listHubRepos(spec).length === 0) return undefined;
  const own = partAt(attempt, partIndex);
  const neighbours = attempt.parts
    .slice(0, partIndex)
    .filter((part) => part.hostname === own.hostname || hostOf(part) === hostOf(own));
  const digest = hash("sha256", `hub ${attempt.launch.token} ${neighbours.length}`, "buffer");
  const host = [127, ...[0, 1, 2].map((at) => 1 + (digest.readUInt8(at) % 254))].join(".");
  const port = isRootOfMachine()
    ? PRIVILEGED_PORT
    : HIGH_PORTS.first + (digest.readUInt16BE(3) % HIGH_PORTS.count);
  return `http://${host}:${port}/${digest.toString("hex", 16)}`;
}

/** Root of a user namespace may have no privilege on the network. */
function isRootOfMachine(): boolean {
  return canMount() && /^\s*0\s+0\s+4294967295$/m.test(readIfThere("/proc/self/uid_map") ?? "");
}
