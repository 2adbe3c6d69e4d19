import { status } from "@grpc/grpc-js";
import { hasErrorCode } from "../../runtime/errors.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import type { AssignedEntry } from "../agent/ledger.ts";
import { LeaderClient, NoLeader, type MeshAccess } from "../mesh/leader-client.ts";

const CALL_MS_MAX = 10_000;

/** Tells the leader one of these things, or none. Returns the job's checkpoints, and the best nodes for the second copy of each part. */
export async function reportCheckpoint(
  { peers, leaderName }: MeshAccess,
  { job, attempt }: AssignedEntry,
  {
    step,
    ...rest
  }: {
    readonly step?: CheckpointRecord;
    readonly problem?: string;
    readonly isDamaged?: boolean;
    readonly isUnread?: boolean;
    readonly awaitsRead?: boolean;
    readonly hasRead?: boolean;
    /** As for `choosePartners`. */
    readonly savedBytes?: number[];
  },
): Promise<{
  readonly steps: readonly CheckpointRecord[];
  readonly partners: readonly (readonly string[])[];
  readonly hasAllNodes: boolean;
}> {
  const request = {
    jobId: job,
    attempt: attempt.number,
    stepJson: step ? JSON.stringify(step) : "",
    ...rest,
  };
  const leader = new LeaderClient(peers, leaderName);
  // An election must not cost a job the checkpoint that it saved on its way out. A report is safe to repeat.
  const reply = await leader.callIdempotent(CALL_MS_MAX, "peer.reportCheckpoint", request);
  return {
    steps: JSON.parse(reply.stepsJson) as CheckpointRecord[],
    partners: JSON.parse(reply.partnersJson) as string[][],
    hasAllNodes: reply.hasAllNodes,
  };
}

export function isLeaderless(error: unknown): boolean {
  return error instanceof NoLeader || hasErrorCode(error, status.UNAVAILABLE, status.DEADLINE_EXCEEDED);
}
