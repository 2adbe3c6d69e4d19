import type { JobRecord } from "../../model/job/job.ts";
import { gpusRequestedBy } from "../../model/queueing/quota.ts";
import type { PreemptionCost } from "../../state/planning/preemption-cost.ts";
import type { Victim } from "./pending-releases.ts";
import type { Planning } from "./planning.ts";

/**
 * How long a job waits for others to save their work: at most this share of its time in the queue or of its time
 * limit, whichever is longer. It never waits for more than an hour.
 */
export const WAIT_SHARE = 0.02;
export const WAIT_MS_MAX = 3_600_000;
/** A save counts once it is replicated, so it is never brand new. In this share of the time to the next, it is as good as new. */
const FRESH_SHARE = 0.2;
/** What it costs that a GPU is waited for, relative to what it costs that a GPU has worked in vain. */
const COST_OF_WAITING = 0.03;

/**
 * When (Unix ms) the victims should have saved their work, where waiting costs less than the work that it
 * saves. Null where they have to leave now.
 */
export function findSaveToAwait(
  { queuedFrom, spec }: JobRecord,
  victims: readonly Victim[],
  { view, now, price }: Planning,
): number | null {
  const leaving = victims.flatMap(({ job }) => view.preemptionCosts.get(job.id) ?? []);
  const longestMs = Math.max(now - queuedFrom, (spec.maxRunSeconds ?? 0) * 1_000);
  // Each cycle decides anew. No wait crosses a full hour in the queue, so that a series of waits ends too.
  const leftOfHourMs = WAIT_MS_MAX - (Math.max(0, now - queuedFrom) % WAIT_MS_MAX);
  const latest = now + Math.min(leftOfHourMs, longestMs * WAIT_SHARE);
  const costAt = (at: number): number =>
    leaving.reduce(
      (sum, cost) => sum + price(savesWithin(cost, now, at) ? afterSaving(cost) : cost, at),
      ((at - now) / 1_000) * Math.max(1, gpusRequestedBy(spec)) * COST_OF_WAITING,
    );
  const [best = now] = leaving
    .filter((cost) => savesWithin(cost, now, latest))
    .map(({ savesNext }) => savesNext ?? now)
    .toSorted((a, b) => costAt(a) - costAt(b) || a - b);
  return costAt(best) < costAt(now) ? best : null;
}

function savesWithin({ since, savesNext }: PreemptionCost, now: number, until: number): boolean {
  if (since === null || savesNext === null) return false;
  return now - since >= (savesNext - since) * FRESH_SHARE && savesNext > now && savesNext <= until;
}

function afterSaving(cost: PreemptionCost): PreemptionCost {
  return { ...cost, since: cost.savesNext };
}
