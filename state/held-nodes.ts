import { findReservation } from "../model/job/job-reservation.ts";
import { activeAttempt, type JobRecord, type ReservedPart } from "../model/job/job.ts";
import { hasShortLimit, SHORT_MS_MAX } from "../model/job/short-job.ts";
import { representatives } from "./indexes/order-index.ts";
import type { PlanView } from "./planning/what-if.ts";
import { isLessUrgent } from "./preemption.ts";

/** So long after its time, a return becomes an ordinary future reservation. */
export const RETURN_OVERDUE_MS = 30 * 60_000;

type View = Pick<PlanView, "allocationsOf" | "liveJob">;

/** The nodes on which a queued job is to start, whatever becomes free elsewhere. */
export interface HeldNodes {
  readonly job: JobRecord;
  readonly parts: readonly ReservedPart[];
  /** Unix ms; Infinity if they are held until other jobs have left. */
  readonly until: number;
}

/** The nodes that the job's reservation holds at `now` (Unix ms); null for none. The queue, the autoscaler and drains ask here. */
export function findHeldNodes(view: View, job: JobRecord, now: number): HeldNodes | null {
  const reservation = findReservation(job);
  if (reservation === null) return null;
  const { parts } = reservation;
  switch (reservation.kind) {
    case "immediate":
      return listJobsOn(view, parts).some(({ state }) => state.kind === "terminating")
        ? { job, parts, until: Infinity }
        : null;
    // It moves to the nodes that become free first, which may take weeks.
    case "future":
      return null;
    case "return": {
      // `freeAt` does not count the preparation of a short job.
      const preparationMs = listShortJobs(view, job).length > 0 ? SHORT_MS_MAX : 0;
      const until = reservation.freeAt + preparationMs + RETURN_OVERDUE_MS;
      return now < until ? { job, parts, until } : null;
    }
  }
}

/** A job with a reservation has a branch of the queue to itself. */
export function listHeldNodes(
  view: View & Pick<PlanView, "indexedQueue">,
  now: number,
): readonly HeldNodes[] {
  return representatives(view.indexedQueue()).flatMap((job) => findHeldNodes(view, job, now) ?? []);
}

/** The jobs with a short time limit that have taken the GPUs to which this one waits to return, except by priority. */
function listShortJobs(view: View, victim: JobRecord): readonly JobRecord[] {
  const reservation = findReservation(victim);
  if (reservation?.kind !== "return") return [];
  const { at = 0, by } = victim.preempted ?? {};
  return listJobsOn(view, reservation.parts).filter((job) => {
    const { placedAt = 0, isOnReturn } = activeAttempt(job) ?? {};
    const isInTheWay = (isOnReturn ?? job.hasPreempted ?? false) && !isLessUrgent(victim, job);
    return hasShortLimit(job) && placedAt >= at && (isInTheWay || job.id === by);
  });
}

/** The short jobs that still prepare while this one waits to return, each with the time (Unix ms) by which it must start. */
export function listStartLimits(
  view: View,
  victim: JobRecord,
): readonly { readonly job: JobRecord; readonly startsBy: number }[] {
  return listShortJobs(view, victim).flatMap((job) =>
    job.state.kind === "starting"
      ? { job, startsBy: job.state.attempt.placedAt + (job.spec.maxRunSeconds ?? 0) * 1_000 }
      : [],
  );
}

/** The short jobs whose preparation has used up their turn at `now` (Unix ms). */
export function listLateShortJobs(
  view: View & Pick<PlanView, "mesh" | "indexedQueue">,
  now: number,
): readonly JobRecord[] {
  return representatives(view.indexedQueue())
    .flatMap((victim) => listStartLimits(view, victim))
    .flatMap(({ job, startsBy }) => (startsBy <= now ? job : []));
}

function listJobsOn(view: View, parts: readonly ReservedPart[]): readonly JobRecord[] {
  const ids = new Set(parts.flatMap(({ node }) => view.allocationsOf(node)).map(({ job }) => job));
  return [...ids].flatMap((id) => view.liveJob(id) ?? []);
}
