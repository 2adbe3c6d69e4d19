import type { PoolId } from "../../model/ids.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { gpusNeeded, ownerOf, workOf } from "../../model/queueing/need.ts";
import { representatives } from "../../state/indexes/order-index.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { ranUntil } from "../../state/preemption.ts";
import { protectedUntil } from "../../state/protection.ts";
import { cautiousNeedIn } from "../../state/queue-order.ts";

/** A job is preempted once it has had this many times what a waiting one of its owner needs. */
export const FACTOR = 4;

/** Whether the running job has used much more than the waiting one needs of as many GPUs. */
export function hasOutrun(view: PlanView, job: JobRecord, waiting: JobRecord, now: number): boolean {
  const need = cautiousNeedIn(view, waiting);
  return ranUntil(job, now) >= outrunMs(job, need.gpus, workOf(need));
}

/** How long the job must have run in all for a waiting job of this size and work (GPU-ms). */
function outrunMs({ spec }: JobRecord, gpus: number, work: number): number {
  return FACTOR * (work / Math.max(gpusNeeded(spec), gpus));
}

/** The times (Unix ms) at which a running job of the fair pool passes its minimum run time, or outruns a waiting one. */
export function* exposureTimes(view: PlanView, pool: PoolId): Generator<number | null> {
  const waiting = leastWork(view, pool);
  for (const job of view.saving.inPool(pool)) {
    if (job.state.kind !== "running") continue;
    const { startedAt } = job.state;
    yield protectedUntil(view, job, startedAt);
    for (const [gpus, work] of waiting.get(ownerOf(job)) ?? [])
      yield startedAt + Math.ceil(outrunMs(job, gpus, work) - ranUntil(job, startedAt));
  }
}

/** For each owner and size, the least work of a waiting job. Owners are left out while a job is leaving for one of theirs. */
function leastWork(view: PlanView, pool: PoolId): ReadonlyMap<string, ReadonlyMap<number, number>> {
  const owners = new Map<string, Map<number, number>>();
  const served = new Set<string>();
  for (const job of representatives(view.indexedQueue())) {
    if (job.state.kind !== "queued" || job.spec.pool !== pool) continue;
    const [owner, size] = [ownerOf(job), gpusNeeded(job.spec)];
    if (findReservation(job)?.kind === "immediate") served.add(owner);
    const sizes = owners.get(owner) ?? new Map<number, number>();
    owners.set(
      owner,
      sizes.set(size, Math.min(sizes.get(size) ?? Infinity, workOf(cautiousNeedIn(view, job)))),
    );
  }
  for (const owner of served) owners.delete(owner);
  return owners;
}
