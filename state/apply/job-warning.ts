import type { ApplyResult } from "../../model/command.ts";
import { activeAttempt, isLive, type JobSummary } from "../../model/job/job.ts";
import { withWarning, type JobWarning } from "../../model/job/job-warning.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";

/** A job keeps the newest warning of each kind until it is removed. */
export function takeWarning(state: State, job: JobSummary, warning: JobWarning): ApplyResult {
  if (!isLive(job) || activeAttempt(job)?.number !== warning.attempt)
    return stale(`job ${job.id} is not at attempt ${warning.attempt}`);
  const { warnings = [] } = job;
  // All nodes of a gang may say the same.
  const isKnown = warnings.some(({ attempt, text }) => attempt === warning.attempt && text === warning.text);
  if (!isKnown) moveJob(state, { ...job, warnings: withWarning(warnings, warning) });
  return APPLIED;
}
