import { thousandthsEach, WHOLE_GPU } from "../model/job/gpu-part.ts";
import type { JobRecord } from "../model/job/job.ts";
import { isPreemption } from "../model/job/preemption.ts";

type Sums = Pick<JobRecord, "preemptionSums">;

/** Counts the attempt that ends at `at` (Unix ms), if it was preempted. The job has passed `concludePreemption`. */
export function countPreemption(job: JobRecord, at: number): Sums {
  const { state, spec, preempted, preemptionSums = [] } = job;
  if (state.kind !== "terminating" || !isPreemption(state.outcome)) return {};
  const devices = state.attempt.parts.flatMap(({ gpus }) => gpus).length;
  const gpuSeconds = (ms: number): number =>
    Math.round((ms * devices * thousandthsEach(spec.shape)) / (WHOLE_GPU * 1_000));
  const ranMs = Math.max(0, at - (state.startedAt ?? at));
  // A preemption has no record only if priority has stopped a job that saves nothing.
  const record = preempted?.attempt === state.attempt.number ? preempted : undefined;
  const rule = record?.rule ?? "priority";
  const lostMs = Math.min(ranMs, record?.lostMs ?? ranMs);
  const before = preemptionSums.find((sum) => sum.pool === spec.pool && sum.rule === rule);
  const after = {
    pool: spec.pool,
    rule,
    count: (before?.count ?? 0) + 1,
    ranGpuSeconds: (before?.ranGpuSeconds ?? 0) + gpuSeconds(ranMs),
    lostGpuSeconds: (before?.lostGpuSeconds ?? 0) + gpuSeconds(lostMs),
  };
  return { preemptionSums: [...preemptionSums.filter((sum) => sum !== before), after] };
}

/** For a job that has begun from scratch. */
export function countAllAsLost({ preemptionSums }: Sums): Sums {
  if (preemptionSums === undefined) return {};
  return { preemptionSums: preemptionSums.map((sum) => ({ ...sum, lostGpuSeconds: sum.ranGpuSeconds })) };
}
