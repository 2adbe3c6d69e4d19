import { adviseRerun, formatJobNumber } from "./advised-commands.ts";
import type { CheckpointRecord } from "./checkpoint.ts";
import type { Attempt, JobSpec, JobSummary } from "./job.ts";

/**
 * Whether the attempt's program is told that it resumes. `restored`: its node restores a checkpoint. `ifFound`: only if its
 * checkpoint directory is on shared storage, and has files. Undefined if it starts from scratch.
 */
export function findResumption(spec: JobSpec, attempt: Attempt): "restored" | "ifFound" | undefined {
  if (attempt.startsOver ?? attempt.from?.isOnlyBeside) return undefined;
  if ((attempt.from ?? spec.resumeBucket) !== undefined) return "restored";
  return attempt.previous === null && spec.resumes === undefined ? undefined : "ifFound";
}

/** Whether a restart gets a fresh copy instead of this checkpoint. A job that is told to resume from it has it as attempt 0. */
export function isDroppedAtRestart({ isPreparation, attempt }: CheckpointRecord): boolean {
  return isPreparation === true && attempt > 0;
}

/** Whether the job may have been in the middle of preparing its data. Only its success says that it was not. */
export function isUnfinishedPreparation(step: CheckpointRecord): boolean {
  return isDroppedAtRestart(step) && step.declaredAt === undefined;
}

/** Why the files of an ended job may be half-prepared data; null if it has a checkpoint, or no snapshot at all. */
export function whyOnlyPreparation(job: JobSummary): string | null {
  const newest = job.steps?.at(-1);
  if (newest === undefined || !isUnfinishedPreparation(newest)) return null;
  return `job ${formatJobNumber(job)} has written no file in its checkpoint directory, so its other files may be half prepared; to start from scratch: ${adviseRerun(job)}; to fetch those files: gpumesh job files get ${formatJobNumber(job)} --checkpoint`;
}
