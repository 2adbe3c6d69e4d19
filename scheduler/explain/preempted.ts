import type { JobSummary } from "../../model/job/job.ts";
import { findRequeuingPreemption, isPreemption } from "../../model/job/preemption.ts";

/** Tells the user of a job that has not ended of its preemptions; empty for none. */
export function describePreempted(job: JobSummary): string {
  const { state, attempts, preemptions, preempted } = job;
  if (state.kind === "terminating") return isPreemption(state.outcome) ? "is being preempted" : "";
  const requeue = findRequeuingPreemption(job);
  if (requeue !== null) return `attempt ${attempts} was ${requeue.displacement}: ${requeue.reason}`;
  if (preemptions === 0) return "";
  if (preemptions === 1) return `was preempted once${preempted ? `, by job ${preempted.by}` : ""}`;
  return `was preempted ${preemptions} times${preempted ? `, last by job ${preempted.by}` : ""}`;
}
