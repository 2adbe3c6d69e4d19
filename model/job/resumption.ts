import type { CheckpointRecord } from "./checkpoint.ts";
import type { Attempt, JobSpec } from "./job.ts";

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
