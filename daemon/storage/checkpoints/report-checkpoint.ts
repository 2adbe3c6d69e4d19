import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { hasErrorCode } from "../../../runtime/errors.ts";
import type { ReportCheckpointReply__Output } from "../../../proto/gen/gpumesh/v1/ReportCheckpointReply.ts";
import type { CheckpointRecord } from "../../../scheduler/model/job/checkpoint.ts";
import type { AssignedEntry } from "../../agent/ledger.ts";
import { LeaderClient, NoLeader } from "../../mesh/leader-client.ts";
import type { Peers } from "../../mesh/peers.ts";

const CALL_MS_MAX = 10_000;
const ELECTION_MS_MAX = 5_000;
const RETRY_EVERY_MS = 250;

export interface MeshAccess {
  readonly self: string;
  readonly peers: Pick<Peers, "connection">;
  /** Null while this daemon knows none. */
  readonly leaderName: () => string | null;
}

/** Tells the leader one of these things, or none. Returns the job's checkpoints, and the best nodes for a second copy. */
export async function reportCheckpoint(
  { peers, leaderName }: MeshAccess,
  { job, attempt }: AssignedEntry,
  {
    step,
    ...rest
  }: { readonly step?: CheckpointRecord; readonly problem?: string; readonly isDamaged?: boolean },
): Promise<{ readonly steps: readonly CheckpointRecord[]; readonly candidates: readonly string[] }> {
  const request = {
    jobId: job,
    attempt: attempt.number,
    stepJson: step ? JSON.stringify(step) : "",
    ...rest,
  };
  const leader = new LeaderClient(peers, leaderName);
  // An election must not cost a job the checkpoint that it saved on its way out. A report is safe to repeat.
  for (const until = performance.now() + ELECTION_MS_MAX; ; await sleep(RETRY_EVERY_MS))
    try {
      const reply = await leader.call<ReportCheckpointReply__Output>(CALL_MS_MAX, ({ peer }, options, done) =>
        peer.reportCheckpoint(request, options, done),
      );
      return { steps: JSON.parse(reply.stepsJson) as CheckpointRecord[], candidates: reply.candidates };
    } catch (error) {
      const isLeaderless = error instanceof NoLeader || hasErrorCode(error, status.UNAVAILABLE);
      if (!isLeaderless || performance.now() > until) throw error;
    }
}
