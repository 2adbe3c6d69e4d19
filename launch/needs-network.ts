import type { Attempt, JobSpec } from "../model/job/job.ts";
import { listVariableNames } from "../model/secrets/hidden-variables.ts";
import { isOnLoopback } from "./gang.ts";

/** A job that sets one of these variables has chosen its network. */
const CHOICES: ReadonlySet<string> = new Set([
  "NCCL_SOCKET_IFNAME",
  "GLOO_SOCKET_IFNAME",
  "UCX_NET_DEVICES",
  "OMPI_MCA_btl_tcp_if_include",
]);

/**
 * The choices that a job of several machines leaves to gpumesh: the subnet with the RDMA ports, or only the ports if it
 * names a network itself.
 */
export function networkNeed(spec: JobSpec, attempt: Attempt): "all" | "rdma" | "none" {
  if (attempt.parts.length < 2 || isOnLoopback(attempt)) return "none";
  const names = listVariableNames(spec);
  if (!names.some((name) => CHOICES.has(name))) return "all";
  return names.includes("NCCL_IB_HCA") ? "none" : "rdma";
}

const LAUNCHER =
  /^(?!.*--standalone).*\b(?:torchrun\s|torch\.distributed\.(?:run|launch)\b|accelerate(?:[ -]|\.commands\.)launch\b|deepspeed\.launcher\b)/s;

/**
 * Whether the job would hang if its nodes do not reach each other. A user's own commands on each node may not need a
 * network.
 */
export function mustTalk({ toolkit }: JobSpec): boolean {
  return (
    toolkit.kind !== "everyNode" || toolkit.framework !== undefined || LAUNCHER.test(toolkit.commandLine)
  );
}
