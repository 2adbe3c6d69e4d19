/** The end of an attempt that was placed before format 9. Old log entries are applied by this, so it never changes. */
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import { isDeclared, takesSnapshots } from "../../model/job/declared-saves.ts";
import { activeAttempt, type JobRecord, type JobSpec, type ReportedExit } from "../../model/job/job.ts";
import type { LastPreemption } from "../../model/job/preemption.ts";
import type { ResumeTest, ResumeTestStop } from "../../model/job/resume-test.ts";
import { isStopAtMark } from "../preemption.ts";
import { isUnderMpirun } from "../../model/job/ranks.ts";
import { SIGKILL_EXIT_CODE, SIGTERM_EXIT_CODE } from "../../model/job/savers.ts";
import { usesFramework } from "../../model/job/toolkit.ts";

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

/** For a job that has promised a save, and has started. */
export function hasSavedOnNoticeBefore9(job: JobRecord): boolean {
  const { spec, steps = [] } = job;
  if (spec.checkpoint === undefined) return haveRanksExitedWith(job, [0]);
  const isSeen = steps.some(({ attempt, onNotice }) => attempt === job.attempts && onNotice === true);
  return isSeen && (takesSnapshots(spec) || haveRanksExitedWith(job, [0, SIGTERM_EXIT_CODE]));
}

export function findEndingBefore9(job: JobRecord): ResumeTestStop["ending"] {
  if (hasHandledSignal(job)) return "exit";
  return hasHandledSignal(job, [SIGKILL_EXIT_CODE]) ? "sigterm" : "sigkill";
}

/** Whether all parts of the job's attempt have stopped, and no command has ended with one of these exit codes. */
export function hasHandledSignal(job: JobRecord, killed = [SIGTERM_EXIT_CODE, SIGKILL_EXIT_CODE]): boolean {
  const parts = activeAttempt(job)?.parts ?? [];
  return parts.every(
    ({ progress }) =>
      progress.kind === "stopped" && !progress.exits.some(({ code }) => killed.includes(code)),
  );
}

function haveRanksExitedWith(job: JobRecord, codes: readonly number[]): boolean {
  const isExpected = ({ command, code }: ReportedExit, partIndex: number): boolean =>
    codes.includes(code) || (usesLauncher(job.spec, partIndex) && command !== "ranks" && code === 1);
  const parts = activeAttempt(job)?.parts ?? [];
  return parts.every(
    ({ progress }, partIndex) =>
      progress.kind === "stopped" && progress.exits.every((exit) => isExpected(exit, partIndex)),
  );
}

/** After SIGTERM a launcher may give 1, although each rank has saved and exited with 0. */
function usesLauncher(spec: JobSpec, partIndex: number): boolean {
  if (usesFramework(spec.toolkit, "ray")) return partIndex > 0;
  return ["torchrun", "accelerate", "deepspeed"].includes(spec.toolkit.kind) || isUnderMpirun(spec);
}
