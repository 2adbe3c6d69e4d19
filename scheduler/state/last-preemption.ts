import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import type { JobRecord, Outcome, ReservedPart } from "../model/job/job.ts";
import type { LastPreemption } from "../model/job/preemption.ts";
import { span } from "../model/text/span.ts";
import { isSave } from "./checkpoints.ts";

/** The preemption for which the job is leaving its nodes, if it is recorded and still decides what follows. */
function findOngoing({ state, preempted }: JobRecord): LastPreemption | undefined {
  if (state.kind !== "terminating" || preempted?.attempt !== state.attempt.number) return undefined;
  return state.outcome.kind === "retry" && state.outcome.cause.kind === "preemption" ? preempted : undefined;
}

/** The job after a checkpoint has arrived, which may be the save of its grace period. */
export function withLastSave(job: JobRecord, step: CheckpointRecord): JobRecord {
  const { preempted } = job;
  if (preempted?.attempt !== step.attempt || !isSave(step)) return job;
  // The step's time is by its node's clock, so it cannot tell a save on notice from one just before.
  const unsavedMs = job.spec.savesOnNotice === true ? 0 : Math.max(0, preempted.at - step.at);
  const lostMs = Math.min(preempted.lostMs, unsavedMs);
  return { ...job, preempted: { ...preempted, lostMs, unsavedInARow: 0 } };
}

/** Adds to the reason of a preemption how much work it has cost. */
export function withLoss(job: JobRecord, outcome: Outcome): Outcome {
  const lostMs = findOngoing(job)?.lostMs;
  if (lostMs === undefined || outcome.kind !== "retry") return outcome;
  const loss = lostMs === 0 ? "no work was lost" : `${span(lostMs)} of work was not saved`;
  return { ...outcome, reason: `${outcome.reason}; ${loss}` };
}

/** The reservation to which a job moves for consolidation, while it leaves its nodes. */
export function destinationOf(job: JobRecord): readonly ReservedPart[] | undefined {
  return job.held === undefined ? findOngoing(job)?.destination : undefined;
}
