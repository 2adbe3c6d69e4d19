import type { Attempt, JobRecord, PastAttempt } from "../model/job/job.ts";
import { countVainPreemption } from "../model/job/vain-preemptions.ts";
import { findTarget } from "./change-target.ts";
import type { State } from "./state.ts";
import { moveJob } from "./transition.ts";

/** Whether the attempt, which has ended with this outcome, was refused or too slow. A user, an operator or a lost node may end one too. */
export function hasFailedToStart({ parts }: Attempt, { startedAt, outcome }: PastAttempt): boolean {
  if (startedAt !== null || parts.some(({ progress }) => progress.kind === "lost")) return false;
  if (outcome.kind !== "retry") return outcome.kind === "fail";
  const { cause } = outcome;
  return cause.kind === "preemption"
    ? cause.rule === "backfill"
    : cause.kind === "outage" || cause.kind === "interruption";
}

/** Charges the job's whole array or sweep: their jobs prepare alike, and would else stop the same victims one after the other. */
export function chargeVainPreemption(
  state: State,
  ended: JobRecord,
  failure: Parameters<typeof countVainPreemption>[1],
): void {
  const { member, trial } = ended.spec;
  const vainPreemptions = countVainPreemption(ended.vainPreemptions, failure);
  const { jobs = [], array, sweep } = findTarget(state, member?.array ?? trial?.sweep ?? ended.id) ?? {};
  if (array !== undefined) state.putArray({ ...array, vainPreemptions });
  if (sweep !== undefined) state.putSweep({ ...sweep, vainPreemptions });
  for (const job of jobs.toSorted((a, b) => a.id - b.id)) moveJob(state, { ...job, vainPreemptions });
}
