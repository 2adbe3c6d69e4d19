import { WHOLE_GPU } from "../../model/job/gpu-part.ts";
import type { PoolId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { hasShortLimit, SHORT_MS_MAX } from "../../model/job/short-job.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { ranUntil } from "../../state/preemption.ts";
import { needIn } from "../../state/queue-order.ts";
import { requestedBy, type Holding, wholeHoldingOf } from "./shares.ts";
import { hasMissedStart } from "../../model/job/vain-preemptions.ts";

/** Less than a usual node. Other jobs soon fill such a gap. */
export const FEW_GPUS = 7;

/**
 * Whether the GPUs that the victims free beyond the waiting job's may stay idle for any time: they are no more than
 * that job uses, or they are few and at most half of the pool. Only a short job may leave more idle.
 */
export function leavesFewIdle(
  view: PlanView,
  pool: PoolId,
  victims: readonly JobRecord[],
  gained: Holding,
): boolean {
  const usedGpus = gained.gpuThousandths / WHOLE_GPU;
  const fewGpus = Math.min(FEW_GPUS, view.poolSize(pool).gpus / 2);
  // A fraction of a GPU may always replace a job with one GPU.
  return countIdleGpus(view, pool, victims, gained) <= Math.max(Math.ceil(usedGpus), fewGpus);
}

/** A user whose short jobs hold more has those GPUs back within the hour, and stops no colleague's job for the next ones. */
export function holdsFew({ gpuThousandths }: Holding): boolean {
  return gpuThousandths <= FEW_GPUS * WHOLE_GPU;
}

/** The GPU-seconds that the victim's GPUs stay idle while the job runs, in its first hour. */
export function priceIdleGpus(view: PlanView, victim: JobRecord, job: JobRecord): number {
  const runMs = Math.min(needIn(view, job).runMs, SHORT_MS_MAX);
  return (countIdleGpus(view, job.spec.pool, [victim], requestedBy(job)) * runMs) / 1_000;
}

/** Whether jobs like this one end within an hour. A job that has not started in its turn gets no second one. */
export function isOfShortKind(job: JobRecord): boolean {
  return hasShortLimit(job) && job.spec.component === undefined && !hasMissedStart(job);
}

/** Whether the job is of a short kind, and its earlier attempts have not shown otherwise. */
export function isShort(job: JobRecord, now: number): boolean {
  return isOfShortKind(job) && ranUntil(job, now) < SHORT_MS_MAX;
}

/** When (Unix ms) the victims of a short job return. */
export function planReturn({ spec }: JobRecord, now: number): number {
  return now + (spec.maxRunSeconds ?? 0) * 1_000;
}

function countIdleGpus(view: PlanView, pool: PoolId, victims: readonly JobRecord[], gained: Holding): number {
  const freed = victims.reduce((sum, victim) => sum + wholeHoldingOf(view, victim, pool).gpuThousandths, 0);
  return Math.max(0, freed - gained.gpuThousandths) / WHOLE_GPU;
}
