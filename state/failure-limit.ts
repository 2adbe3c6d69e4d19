import type { JobId } from "../model/ids.ts";
import { findFailureLimit } from "../model/job/job-array.ts";
import { isLive, type JobRecord, type JobSummary } from "../model/job/job.ts";
import { cancelQueuedTasks } from "./cancel-tasks.ts";
import type { State } from "./state.ts";

/**
 * Counts a job that has just failed, or its failed items, against the `maxFailures` of its array or sweep. The failure
 * that exceeds the limit ends all that waits; jobs that have nodes go on.
 * Returns the new records of the queued trials, for the caller to write.
 */
export function countFailure(state: State, { id, spec }: JobRecord, at: number): readonly JobRecord[] {
  const array = spec.member && state.array(spec.member.array);
  const limit = array && findFailureLimit(array);
  if (array && limit !== undefined && array.cancelled === null) {
    const failures = Math.max(state.memberCounts(array).get("failed") ?? 0, array.tally?.failed ?? 0);
    if (failures <= limit) return [];
    const reason = describeExcess(limit, id);
    const halted = { ...array, cancelled: { at, reason } };
    state.putArray(halted);
    cancelQueuedTasks(state, halted, at, reason);
    return [];
  }
  const sweep = spec.trial && state.sweeps.get(spec.trial.sweep);
  if (sweep?.maxFailures === undefined || sweep.stopped !== null) return [];
  const failures = (sweep.failures ?? 0) + 1;
  const stopped = failures > sweep.maxFailures ? describeExcess(sweep.maxFailures, id) : null;
  state.putSweep({ ...sweep, failures, stopped });
  return stopped === null ? [] : cancelQueued([...state.trialsOf(sweep.id).values()], at, stopped);
}

function describeExcess(maxFailures: number, last: JobId): string {
  return `maxFailures (${maxFailures}) exceeded; for the last failure see gpumesh job show ${last}`;
}

/** Sorted, so that all replicas end them in the same order. */
function cancelQueued(jobs: readonly JobSummary[], endedAt: number, reason: string): readonly JobRecord[] {
  return jobs
    .filter(isLive)
    .filter((job) => job.state.kind === "queued")
    .toSorted((a, b) => a.id - b.id)
    .map((job) => ({ ...job, state: { kind: "cancelled", endedAt, reason } }));
}
