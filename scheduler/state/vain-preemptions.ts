import type { JobRecord, PastAttempt } from "../model/job/job.ts";
import { countVainPreemption } from "../model/job/vain-preemptions.ts";
import { findTarget } from "./change-target.ts";
import type { State } from "./state.ts";
import { moveJob } from "./transition.ts";

/**
 * Call this for a job that has `hasPreempted`, once its attempt has ended. If that never started, the job's whole array
 * or sweep is charged: their jobs prepare alike, and would else stop the same victims one after the other.
 */
export function chargeVainPreemption(
  state: State,
  ended: JobRecord,
  { placedAt, startedAt, endedAt }: PastAttempt,
): void {
  if (startedAt !== null) return;
  const { member, trial } = ended.spec;
  const vainPreemptions = countVainPreemption(ended.vainPreemptions, placedAt, endedAt);
  const { jobs = [], array, sweep } = findTarget(state, member?.array ?? trial?.sweep ?? ended.id) ?? {};
  if (array !== undefined) state.putArray({ ...array, vainPreemptions });
  if (sweep !== undefined) state.putSweep({ ...sweep, vainPreemptions });
  for (const job of jobs.toSorted((a, b) => a.id - b.id)) moveJob(state, { ...job, vainPreemptions });
}
