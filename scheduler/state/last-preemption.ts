import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import type { Attempt, JobRecord, Outcome, ReservedPart } from "../model/job/job.ts";
import type { LastPreemption } from "../model/job/preemption.ts";
import { classifySave } from "../model/job/saves.ts";
import { span } from "../model/text/span.ts";
import { isSave } from "./checkpoints.ts";

/** The exit codes of a process that SIGTERM or SIGKILL has ended. */
const KILLED: ReadonlySet<number> = new Set([143, 137]);

/** The preemption for which the job is leaving its nodes, if it is recorded and still decides what follows. */
function findOngoing({ state, preempted }: JobRecord): LastPreemption | undefined {
  if (state.kind !== "terminating" || preempted?.attempt !== state.attempt.number) return undefined;
  return state.outcome.kind === "retry" && state.outcome.cause.kind === "preemption" ? preempted : undefined;
}

/** The job after a checkpoint has arrived, which may be the save of its grace period. */
export function withLastSave(job: JobRecord, step: CheckpointRecord): JobRecord {
  const { preempted } = job;
  if (preempted?.attempt !== step.attempt || !isSave(step)) return job;
  return { ...job, preempted: { ...preempted, hasSaved: true } };
}

/** The job whose attempt has just ended, with what its preemption has cost in the end. */
export function concludePreemption(job: JobRecord): JobRecord {
  const { state, spec, preempted } = job;
  if (state.kind !== "terminating" || preempted?.attempt !== state.attempt.number) return job;
  const save = preempted.hasSaved === true ? job.steps?.findLast(isSave) : undefined;
  const withLost = (lostMs: number): JobRecord => ({
    ...job,
    preempted: { ...preempted, lostMs, unsavedInARow: 0 },
  });
  if (spec.savesOnNotice !== true)
    return save === undefined
      ? job
      : withLost(Math.min(preempted.lostMs, Math.max(0, preempted.at - save.at)));
  if (save !== undefined && classifySave(save) === "finished") return withLost(0);
  // A small save may hold only settings, and one outside a checkpoint directory is not seen.
  const mayHaveSaved = save !== undefined || (spec.checkpoint === undefined && state.startedAt !== null);
  return mayHaveSaved && hasHandledSignal(state.attempt) ? withLost(0) : job;
}

function hasHandledSignal({ parts }: Attempt): boolean {
  return parts.every(
    ({ progress }) => progress.kind === "stopped" && !progress.exits.some(({ code }) => KILLED.has(code)),
  );
}

/** Adds to the reason of a preemption how much work it has cost. */
export function withLoss(job: JobRecord, outcome: Outcome): Outcome {
  const lostMs = findOngoing(job)?.lostMs;
  if (lostMs === undefined || outcome.kind !== "retry") return outcome;
  const loss = lostMs === 0 ? "no work was lost" : `${span(lostMs)} of work was not saved`;
  const save = job.steps?.findLast(isSave);
  const doubt =
    save !== undefined && classifySave(save) === "small"
      ? ", if its checkpoint of under 1 MB is a whole save"
      : "";
  return { ...outcome, reason: `${outcome.reason}; ${loss}${doubt}` };
}

/** The reservation to which a job moves for consolidation, while it leaves its nodes. */
export function destinationOf(job: JobRecord): readonly ReservedPart[] | undefined {
  return job.held === undefined ? findOngoing(job)?.destination : undefined;
}
