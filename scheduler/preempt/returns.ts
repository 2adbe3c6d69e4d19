import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { permits, quotaKey, quotasOf } from "../../model/queueing/quota.ts";
import { isOpenTo } from "../placement/filters.ts";
import { RETURN_OVERDUE_MS } from "../../state/held-nodes.ts";
import { usageWith } from "../../state/indexes/usage-index.ts";
import { findStopFor } from "../../state/nodes/planned-stops.ts";
import { isOnReservation } from "../../state/preemption.ts";
import { planReturn } from "./idle-gpus.ts";
import { PendingReleases } from "./pending-releases.ts";
import type { Planning } from "./planning.ts";
import { holdingOf } from "./shares.ts";
import { hasShortLimit } from "../../model/job/short-job.ts";

/** Why the running job could not start again on its own nodes after the short one; null if it could. */
export function whyNoReturn(
  { view, draft, now }: Planning,
  victim: JobRecord,
  short: JobRecord,
): string | null {
  if (victim.spec.component !== undefined) return "has components, which do not stop for a short job";
  // It may run on the GPUs to which its own victim returns.
  if (hasShortLimit(victim)) return "is a short job itself";
  if (isOnReservation(view, victim)) return "backfill has no GPUs to return to after a short job";
  // The short job may prepare for as long as it may run.
  const latest = planReturn(short, planReturn(short, now)) + RETURN_OVERDUE_MS;
  const releases = new PendingReleases();
  const closed = activeAttempt(victim)?.parts.find((part) => {
    const node = draft.node(part.node);
    if (node === undefined || !isOpenTo(node.traits, victim)) return true;
    const stopsAt = findStopFor(node.traits.stops, victim, now)?.at ?? Infinity;
    return stopsAt <= latest || !releases.willFit(node, victim, [victim.id]);
  });
  if (closed !== undefined) return `could not return to node ${closed.node} after a short job`;
  const { gpuThousandths } = holdingOf(victim);
  const isWithinQuotas = quotasOf(view.quotas, victim).every((quota) =>
    permits(quota, usageWith(view.usageOf(quotaKey(quota)), victim, -1), gpuThousandths),
  );
  return isWithinQuotas ? null : "is above its quota, and could not return after a short job";
}
