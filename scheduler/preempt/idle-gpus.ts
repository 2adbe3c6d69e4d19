import { WHOLE_GPU } from "../../model/job/gpu-part.ts";
import type { PoolId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { SHORT_MS_MAX } from "../../model/job/short-job.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { ranUntil } from "../../state/preemption.ts";
import { isResumable, mayBackfill } from "../../state/protection.ts";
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

/** A user who holds more can run short jobs on those GPUs, and stops no colleague's gang for them. */
export function holdsFew({ gpuThousandths }: Holding): boolean {
  return gpuThousandths <= FEW_GPUS * WHOLE_GPU;
}

/** The GPU-seconds that the victim's GPUs stay idle while the job runs, in its first hour. */
export function priceIdleGpus(view: PlanView, victim: JobRecord, job: JobRecord): number {
  const runMs = Math.min(estimateRunMs(view, job), SHORT_MS_MAX);
  return (countIdleGpus(view, job.spec.pool, [victim], requestedBy(job)) * runMs) / 1_000;
}

/** Whether jobs like this one end within an hour, and can be held to that: by their time limit, or by preemption. A job that has not started in its turn gets no second one. */
export function isOfShortKind(view: PlanView, job: JobRecord): boolean {
  if (job.spec.component !== undefined) return false;
  const isBounded = job.spec.maxRunSeconds !== undefined || isResumable(job);
  return isBounded && !hasMissedStart(job) && estimateRunMs(view, job) <= SHORT_MS_MAX;
}

/** Whether the job is of a short kind, and its earlier attempts have not shown otherwise. */
export function isShort(view: PlanView, job: JobRecord, now: number): boolean {
  if (!isOfShortKind(view, job) || ranUntil(job, now) >= SHORT_MS_MAX) return false;
  if (job.spec.maxRunSeconds !== undefined) return true;
  return ranUntil(job, now) <= estimateRunMs(view, job) && mayBackfill(view, job, now);
}

/** When (Unix ms) the victims of a short job return. Half of all jobs exceed an estimate, so that gets the whole hour. */
export function planReturn({ spec }: JobRecord, now: number): number {
  return now + (spec.maxRunSeconds === undefined ? SHORT_MS_MAX : spec.maxRunSeconds * 1_000);
}

/** The time limit, or else what jobs of the same name, user and size have taken. Infinite if none has succeeded. */
function estimateRunMs(view: PlanView, job: JobRecord): number {
  const { maxRunSeconds } = job.spec;
  return maxRunSeconds === undefined ? (view.durations.meanOf(job) ?? Infinity) : maxRunSeconds * 1_000;
}

function countIdleGpus(view: PlanView, pool: PoolId, victims: readonly JobRecord[], gained: Holding): number {
  const freed = victims.reduce((sum, victim) => sum + wholeHoldingOf(view, victim, pool).gpuThousandths, 0);
  return Math.max(0, freed - gained.gpuThousandths) / WHOLE_GPU;
}
