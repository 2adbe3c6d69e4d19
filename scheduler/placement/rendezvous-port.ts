import type { JobId } from "../../model/ids.ts";
import { RENDEZVOUS_PORTS_MAX, type FreeCapacity } from "../../state/planning/free-capacity.ts";

/** Below the ephemeral ports of Linux (32768 and up), so that no outgoing connection uses one. */
const RENDEZVOUS_PORT_FIRST = 29_400;

/**
 * The TCP port on the head where the ranks meet. Each attempt begins its search at another place in the range, so a
 * port is not used again soon.
 */
export function rendezvousPort(head: FreeCapacity, job: JobId, attempt: number): number {
  const start = (job * 7 + attempt) % RENDEZVOUS_PORTS_MAX;
  const used = new Set(head.holders.map(({ rendezvousPort: port }) => port));
  for (let step = 0; step < RENDEZVOUS_PORTS_MAX; step++) {
    const port = RENDEZVOUS_PORT_FIRST + ((start + step) % RENDEZVOUS_PORTS_MAX);
    if (!used.has(port)) return port;
  }
  throw new Error(
    `node ${head.record.id} has no rendezvous port left, though the ports filter refuses such nodes`,
  );
}
