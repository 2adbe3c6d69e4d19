/** The cost of a preemption before format 8, which counts guessed saves. Old log entries are applied by this, so it never changes. */
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import type { JobRecord } from "../../model/job/job.ts";
import type { LastPreemption } from "../../model/job/preemption.ts";
import { classifySave } from "../../model/job/saves.ts";
import { span } from "../../model/text/span.ts";
import { isSave } from "../checkpoints.ts";
import { hasHandledSignal } from "./stops.ts";

/** The job after a checkpoint has arrived, which may be the save of its grace period. */
export function withLastSaveBefore8(job: JobRecord, step: CheckpointRecord): JobRecord {
  const { preempted } = job;
  if (preempted?.attempt !== step.attempt || !isSave(step)) return job;
  return { ...job, preempted: { ...preempted, hasSaved: true } };
}

export function concludeBefore8(job: JobRecord, preempted: LastPreemption): JobRecord {
  const { spec } = job;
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
  const hasRun = "startedAt" in job.state && job.state.startedAt !== null;
  const mayHaveSaved = save !== undefined || (spec.checkpoint === undefined && hasRun);
  return mayHaveSaved && hasHandledSignal(job) ? withLost(0) : job;
}

export function describeLossBefore8(job: JobRecord, { lostMs }: Pick<LastPreemption, "lostMs">): string {
  const loss = lostMs === 0 ? "no work was lost" : `${span(lostMs)} of work was not saved`;
  const save = job.steps?.findLast(isSave);
  const isSmall = save !== undefined && classifySave(save) === "small";
  return isSmall ? `${loss}, if its checkpoint of under 1 MB is a whole save` : loss;
}
