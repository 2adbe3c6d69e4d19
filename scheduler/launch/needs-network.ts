import type { Attempt, JobSpec } from "../model/job/job.ts";
import { isLoopback } from "./networks.ts";

/** A job that sets one of these variables has chosen its network. */
const CHOICES: ReadonlySet<string> = new Set([
  "NCCL_SOCKET_IFNAME",
  "GLOO_SOCKET_IFNAME",
  "UCX_NET_DEVICES",
  "OMPI_MCA_btl_tcp_if_include",
]);

/** Whether gpumesh must find a network: the job has several machines, and does not name a network itself. */
export function needsNetwork({ environment }: JobSpec, { parts }: Attempt): boolean {
  const isHere = parts.some(({ network }) => network !== null && isLoopback(network.cidr));
  return parts.length > 1 && !isHere && !environment.some(({ name }) => CHOICES.has(name));
}

/**
 * Whether the job would hang if its nodes do not reach each other. A user's own commands on each node may not need a
 * network.
 */
export function mustTalk({ toolkit }: JobSpec): boolean {
  return toolkit.kind !== "everyNode";
}
