// A server is a job with `ready`. It gets a port, its first node checks it, and other jobs may wait for it.
import type { JobId } from "../ids.ts";
import { parseAddress } from "../text/address.ts";
import { durationSeconds } from "../text/duration.ts";
import type { Attempt, Dependency, JobSpec, JobSummary } from "./job.ts";

export const READY_TIMEOUT_DEFAULT = "30m";

/** The range of servers' ports lies right above the 600 rendezvous ports. */
const PORT_OFFSET = 600;

/** The first node of a running server has seen it ready, or has not within its limit. */
export interface NoteReadiness {
  readonly kind: "noteReadiness";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
  /** Why the newest check has failed; absent if the server is ready. */
  readonly failure?: string;
}

/** Whether the job gets a `$PORT`. Each component does, because the others have its address. */
export function hasPort({ ready, component }: Pick<JobSpec, "ready" | "component">): boolean {
  return ready !== undefined || component !== undefined;
}

/** `$PORT`. Usually it follows from the rendezvous port, so the next servers get others. */
export function serverPort(attempt: Pick<Attempt, "launch" | "serverPort">): number {
  return attempt.serverPort ?? attempt.launch.rendezvousPort + PORT_OFFSET;
}

/** `host:port` of the attempt's first node. The node's own interface counts, because it may advertise an address behind NAT. */
export function serverAddress(attempt: Pick<Attempt, "launch" | "parts" | "serverPort">): string {
  const { network, address = "" } = attempt.parts[0] ?? {};
  const host = network?.address ?? parseAddress(address)?.host ?? address;
  return `${host.includes(":") ? `[${host}]` : host}:${serverPort(attempt)}`;
}

export function addressVariable(serverName: string): string {
  return `GPUMESH_ADDRESS_${serverName}`;
}

export function isReady(job: Pick<JobSummary, "state"> | undefined): boolean {
  return job?.state.kind === "running" && job.state.readyAt !== undefined;
}

export function readyTimeoutMs({ readyTimeout = READY_TIMEOUT_DEFAULT }: JobSpec): number {
  const seconds = durationSeconds(readyTimeout);
  if (seconds === null) throw new Error(`a job is checked, and has no readyTimeout ${readyTimeout}`);
  return seconds * 1_000;
}

/** The job's dependencies on servers. */
export function listServers({ after = [] }: Pick<JobSpec, "after">): readonly Dependency[] {
  return after.filter(({ rule }) => rule === "ready");
}

/** Such a job never preempts the other, without which it could not start. */
export function needsServer({ spec }: { readonly spec: Pick<JobSpec, "after"> }, server: JobId): boolean {
  return spec.after?.some(({ rule, job }) => rule === "ready" && job === server) === true;
}

/** Why one job cannot wait for all of these; null if it can. */
export function whyNoServers(servers: readonly Pick<JobSpec, "name" | "ready">[]): string | null {
  for (const [index, { name, ready }] of servers.entries()) {
    if (ready === undefined)
      return `job ${name} has no readiness check: submit it with --ready, or wait for its start with afterstart`;
    if (!/^\w+$/.test(name))
      return `${addressVariable(name)} is no name for a variable: give the server a name of letters, digits and _, such as ${name.replaceAll(/\W/g, "_")}`;
    if (servers.findIndex((other) => other.name === name) < index)
      return `two servers are named ${name}, but ${addressVariable(name)} holds one address: rename one of them`;
  }
  return null;
}
