import type { JobRecord, SpecSummary } from "../../model/job/job.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { lendsUntil, letsSmallerGo, needIn, ageingDeadline } from "../../state/queue-order.ts";
import type { StateView } from "../../state/state-view.ts";
import { count } from "./demand.ts";
import { listComponents } from "../../model/job/components.ts";

const SOURCES = {
  limit: "based on its time limit",
  history: "based on similar past jobs",
  run: "based on its run time so far",
};

/**
 * Until when smaller jobs of the same owner may go before a queued job, and what it is taken to need. Null where none
 * may.
 *
 * @param now Unix ms
 */
export function describeTurn(
  view: Pick<StateView, "mesh" | "durations">,
  job: JobRecord,
  now: number,
): string | null {
  if (!letsSmallerGo(view, job)) return null;
  const need = needIn(view, job);
  const lent = lendsUntil(view, job) ?? 0;
  const lending = `${job.submittedBy}'s jobs without a time limit may use this job's reservation if submitted before ${formatInstant(lent)}`;
  if (need === null) {
    const why = "its run time is unknown (it has no time limit, and no similar job has succeeded yet)";
    const lends = lent > now ? `; ${lending}` : "";
    return `${why}, so it is scheduled in submission order${lends}`;
  }
  const size = `${listComponents(job.spec).map(describeSize).join(" + ")} for ${durationText(need.runMs)}, ${SOURCES[need.from]}`;
  const latest = ageingDeadline(job, need);
  if (latest <= now && lent > now) return `${lending} (it needs ${size})`;
  return latest <= now
    ? `jobs that ${job.submittedBy} submits from now on cannot overtake this job (it needs ${size})`
    : `${job.submittedBy}'s smaller jobs may overtake this job if submitted before ${formatInstant(latest)} (it needs ${size})`;
}

export function describeSize({ nodeCount, shape }: Pick<SpecSummary, "nodeCount" | "shape">): string {
  if (shape.kind === "wholeNode") return count(nodeCount, "whole node");
  if (shape.gpus > 0) return shape.part ? "a part of a GPU" : count(nodeCount * shape.gpus, "GPU");
  return shape.slots > 0 ? count(nodeCount * shape.slots, "CPU slot") : "only memory";
}

export function durationText(ms: number): string {
  const minutes = Math.max(1, Math.round(ms / 60_000));
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
