import type { JobRecord } from "../../model/job/job.ts";
import { runsUntil } from "../../model/job/time-limits.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { endOf } from "../../model/node/notice.ts";
import { isFor } from "../reservation.ts";

/** A known time at which jobs have to leave a node. */
export interface PlannedStop {
  readonly cause: "reservation" | "drain" | "cloud";
  /** Unix ms. */
  readonly at: number;
  /** The users and workspaces whose jobs stay, as in `Reservation`. */
  readonly except: readonly string[];
}

/** A job without a time limit is taken to run on for this long. */
export const HORIZON_MS = 7 * 24 * 3_600_000;
const NONE: readonly PlannedStop[] = [];

/** The earliest first. */
export function listPlannedStops(node: NodeRecord): readonly PlannedStop[] {
  const { reservation, drain, facts } = node;
  if (reservation === undefined && drain === null && !facts?.faults?.length) return NONE;
  const stops: PlannedStop[] = [
    { cause: "drain", at: drain?.deadline ?? Infinity, except: [] },
    { cause: "cloud", at: endOf(node), except: [] },
  ];
  if (reservation?.hasBegun === false)
    stops.push({ cause: "reservation", at: reservation.from, except: reservation.forWhom });
  return stops.filter(({ at }) => at < Infinity).toSorted((a, b) => a.at - b.at);
}

/** The first of a node's stops that the job may meet. A job that does not run yet is taken to start at `now` (Unix ms). */
export function findStopFor(stops: readonly PlannedStop[], job: JobRecord, now: number): PlannedStop | null {
  const stop = stops.find(({ except }) => !isFor(except, job));
  if (stop === undefined) return null;
  const { maxRunSeconds, deadline = Infinity } = job.spec;
  const runMs = maxRunSeconds === undefined ? HORIZON_MS : maxRunSeconds * 1_000;
  return stop.at < Math.min(now + runMs, runsUntil(job) ?? deadline) ? stop : null;
}
