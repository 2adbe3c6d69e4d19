import { countIndexes } from "../../model/index-set.ts";
import { activeAttempt, isLive, type JobSummary } from "../../model/job/job.ts";
import type { Past } from "../../model/job/save-interval.ts";
import { declaresSaveOnNotice } from "../../model/job/saves-on-notice.ts";
import type { StateView } from "../../state/state-view.ts";
import { isSidecar } from "../../model/job/components.ts";

/** Only so many of the newest jobs count, because clouds change. */
const RECENT_MAX = 1_000;

/** How often the job has lost its nodes, and how long it has run by `now` (Unix ms). */
export function pastOf({ used, state }: JobSummary, now: number): Past {
  const runningMs = state.kind === "running" ? now - state.startedAt : 0;
  return { evictions: used?.evictions ?? 0, ranMs: (used?.runSeconds ?? 0) * 1_000 + runningMs };
}

/**
 * The same for the other recent jobs of its pool, as if they had had its size: a job with twice the nodes loses one twice
 * as often. Their preemptions do not count, because these depend on their priority.
 *
 * Nothing unless the job has lost work, or is on spot machines where it could.
 */
export function pastOfPool(
  view: Pick<StateView, "jobs" | "array" | "jobNumbers" | "nodes">,
  job: JobSummary,
  now: number,
): Past {
  const isOnSpot = activeAttempt(job)?.parts.some(({ node }) => view.nodes.get(node)?.facts?.spot) === true;
  const isAtRisk = isOnSpot && isLive(job) && !declaresSaveOnNotice(job.spec);
  if (!isAtRisk && (job.lostRunMs ?? 0) === 0) return { evictions: 0, ranMs: 0 };
  let [evictions, nodeMs, seen] = [0, 0, 0];
  for (const id of view.jobNumbers()) {
    seen += 1 + countIndexes(view.array(id)?.together ?? []);
    if (seen > RECENT_MAX) break;
    const other = view.jobs.get(id);
    if (other?.spec.pool !== job.spec.pool || other.id === job.id || isSidecar(other)) continue;
    const past = pastOf(other, now);
    evictions += Math.max(0, past.evictions - other.preemptions);
    nodeMs += past.ranMs * other.spec.nodeCount;
  }
  return { evictions, ranMs: Math.round(nodeMs / job.spec.nodeCount) };
}
