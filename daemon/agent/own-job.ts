import type { Job__Output } from "../../proto/gen/gpumesh/v1/Job.ts";
import { LeaderClient } from "../mesh/leader-client.ts";
import type { Peers } from "../mesh/peers.ts";
import type { AssignedEntry } from "./ledger.ts";

const CALL_MS_MAX = 10_000;

/**
 * Reads, requeues or cancels the job of an attempt on this node, as its submitter. Returns the job after the action.
 * Safe to repeat. Rejects with FAILED_PRECONDITION once the attempt is over.
 */
export function controlOwnJob(
  access: { readonly peers: Pick<Peers, "connection">; readonly leaderName: () => string | null },
  { job, attempt }: AssignedEntry,
  action: "get" | "requeue" | "requeueHold" | "cancel",
): Promise<Job__Output> {
  const request = { jobId: job, attempt: attempt.number, token: attempt.launch.token, action };
  const leader = new LeaderClient(access.peers, access.leaderName);
  return leader.callIdempotent(CALL_MS_MAX, "peer.controlOwnJob", request);
}
