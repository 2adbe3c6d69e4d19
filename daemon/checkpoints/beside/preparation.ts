import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import type { DirectoryCapture, Observation } from "../snapshots/checkpoint-directory.ts";

interface SnapshotFacts {
  readonly spec: Pick<JobSpec, "restartsFresh" | "resumeBucket">;
  /** The job's checkpoints so far, with those of a job that it resumes. */
  readonly before: readonly Pick<CheckpointRecord, "attempt" | "isPreparation">[];
  readonly seen: readonly Pick<Observation, "markedAt">[];
  readonly captures: readonly Pick<DirectoryCapture, "isPreparation">[];
}

/** As in `CheckpointRecord`. A mark declares a save wherever its files are, so it ends the preparation too. */
export function isPreparation({ spec, before, seen, captures }: SnapshotFacts): boolean {
  return (
    spec.restartsFresh === true &&
    spec.resumeBucket === undefined &&
    seen.every(({ markedAt }) => markedAt === 0) &&
    before.every((step) => step.isPreparation === true && step.attempt > 0) &&
    captures.every((capture) => capture.isPreparation === true)
  );
}
