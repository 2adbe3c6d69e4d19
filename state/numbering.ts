import { jobId, type JobId } from "../model/ids.ts";
import { ARRAY_INDEX_MAX } from "../model/job/job-array.ts";
import type { JobSummary } from "../model/job/job.ts";
import type { Mesh, StateView } from "./state-view.ts";

/**
 * A recovery skips this many numbers. The lost members may have used some of them for jobs and attempts that the
 * survivor does not know, and the nodes may still hold files of those.
 */
export const NUMBERS_LEFT_OUT = 1_000;
/** The same for job numbers. One command may use as many of them as an array has members. */
const JOBS_LEFT_OUT = NUMBERS_LEFT_OUT * (ARRAY_INDEX_MAX + 2);

/** Jobs submitted after a recovery at this moment get numbers above this one. */
export function jobFloorOfRecovery(view: StateView): number {
  const restoredFloor = view.mesh?.restoreEpoch === undefined ? 0 : view.mesh.jobFloor;
  return Math.max(view.newestJob, restoredFloor) + JOBS_LEFT_OUT;
}

/** The same for machines. Those that the survivor does not know are then given up, and deleted. */
export function machineFloorOfRecovery({ newestMachine }: Mesh): Pick<Mesh, "newestMachine"> {
  return newestMachine === undefined ? {} : { newestMachine: newestMachine + NUMBERS_LEFT_OUT };
}

export function nextJob(view: StateView): JobId {
  return jobId(Math.max(view.newestJob, view.mesh?.jobFloor ?? 0) + 1);
}

/** The number of the job's next attempt. */
export function nextAttempt(view: Pick<StateView, "mesh">, job: JobSummary): number {
  return Math.max(job.attempts, attemptFloor(view, job)) + 1;
}

/** The job's attempts since the last restore or recovery have numbers above this; 0 for a job that was submitted since. */
export function attemptFloor(view: Pick<StateView, "mesh">, job: Pick<JobSummary, "id">): number {
  const { recoveryEpoch = 0, restoreEpoch = 0, jobFloor = 0 } = view.mesh ?? {};
  return job.id <= jobFloor ? restoreEpoch + (recoveryEpoch - restoreEpoch) * NUMBERS_LEFT_OUT : 0;
}
