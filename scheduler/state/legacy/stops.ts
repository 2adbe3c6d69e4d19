/** The end of an attempt that was placed before format 9. Old log entries are applied by this, so it never changes. */
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import { isDeclared } from "../../model/job/declared-saves.ts";
import type { JobRecord } from "../../model/job/job.ts";
import type { LastPreemption } from "../../model/job/preemption.ts";
import type { ResumeTest } from "../../model/job/resume-test.ts";
import { isStopAtMark } from "../preemption.ts";

/** Its nodes do not label their snapshots, so the guesses since its mark are dropped. */
export function chooseBefore9(job: JobRecord, stop: LastPreemption | ResumeTest): JobRecord {
  const { steps = [] } = job;
  const lastDeclared = steps.findLastIndex(isDeclared);
  // A job that was preempted just before the upgrade to format 8 may have only guesses.
  if (!isStopAtMark(job, stop) || lastDeclared < 0) return job;
  const isLaterGuess = (step: CheckpointRecord, index: number): boolean =>
    index > lastDeclared && step.attempt === job.attempts && step.snapshot !== undefined;
  return { ...job, steps: steps.filter((step, index) => !isLaterGuess(step, index)) };
}
