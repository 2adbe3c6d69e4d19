import type { JobRecord, JobSpec } from "../model/job/job.ts";
import { formatInstant } from "../model/text/instant.ts";
import { lendsUntil, letsSmallerGo, needIn, ageingDeadline } from "../state/queue-order.ts";
import type { StateView } from "../state/state-view.ts";
import { count } from "./demand.ts";

const SOURCES = {
  limit: "its time limit",
  history: "as jobs like it took before",
  run: "as it has run so far",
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
  const lending = `jobs of ${job.submittedBy} without a time limit may use its place if they are submitted before ${formatInstant(lent)}`;
  if (need === null) {
    const why = "it has no time limit, and no job like it has succeeded yet";
    const lends = lent > now ? `, and ${lending}` : "";
    return `${why}: it waits for its turn in the order of arrival${lends}`;
  }
  const size = `${describeSize(job.spec)} for ${durationText(need.runMs)}, ${SOURCES[need.from]}`;
  const latest = ageingDeadline(job, need);
  if (latest <= now && lent > now) return `${lending} (it needs ${size})`;
  return latest <= now
    ? `no job of ${job.submittedBy} that is submitted from now on goes first (it needs ${size})`
    : `smaller jobs of ${job.submittedBy} go first if they are submitted before ${formatInstant(latest)} (it needs ${size})`;
}

export function describeSize({ nodeCount, shape }: JobSpec): string {
  if (shape.kind === "wholeNode") return count(nodeCount, "whole node");
  if (shape.gpus > 0) return shape.part ? "a part of a GPU" : count(nodeCount * shape.gpus, "GPU");
  return shape.slots > 0 ? count(nodeCount * shape.slots, "CPU slot") : "only memory";
}

export function durationText(ms: number): string {
  const minutes = Math.max(1, Math.round(ms / 60_000));
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
