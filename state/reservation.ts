import type { TurnReservation } from "../model/node/drain-command.ts";
import type { JobRecord } from "../model/job/job.ts";
import type { NodeRecord } from "../model/node/node.ts";
import type { Reservation } from "../model/node/reservation.ts";
import type { PlanView } from "./planning/what-if.ts";

/** Who asks for nodes, and what for. */
export type Applicant = Pick<JobRecord, "spec" | "submittedBy" | "diskShortages">;

/** @param whom as in `Reservation` */
export function isFor(whom: readonly string[], { submittedBy, spec }: Applicant): boolean {
  return whom.includes(submittedBy) || whom.includes(`workspace:${spec.workspace}`);
}

/** The reservation that keeps the job off the node now; null if there is none. */
export function reservedForOthers({ reservation }: NodeRecord, job: Applicant): Reservation | null {
  return reservation?.hasBegun === true && !isFor(reservation.forWhom, job) ? reservation : null;
}

/** When (Unix ms) the node's reservation begins or, if it has begun, ends. */
export function turnsAt({ reservation }: NodeRecord): number {
  if (reservation === undefined) return Infinity;
  return reservation.hasBegun ? reservation.until : reservation.from;
}

/** The reservations that have to begin or end at `now` (Unix ms). */
export function nodeReservationsDue(
  view: Pick<PlanView, "reservedNodes">,
  now: number,
): readonly TurnReservation[] {
  return [...view.reservedNodes()]
    .filter((node) => turnsAt(node) <= now)
    .map(({ id }) => ({ kind: "turnReservation", at: now, node: id }));
}

/** Returns equal texts for jobs that may use the same reserved nodes; empty texts if no node is reserved now. */
export function accessIn(view: Pick<PlanView, "reservedNodes">): (job: Applicant) => string {
  const circles = new Map<string, readonly string[]>();
  for (const { reservation } of view.reservedNodes())
    if (reservation?.hasBegun === true) circles.set(reservation.forWhom.join(), reservation.forWhom);
  return (job) =>
    [...circles]
      .filter(([, whom]) => isFor(whom, job))
      .map(([key]) => ` ${key}`)
      .join("");
}
