import type { TraceJob } from "../traces/trace-job.ts";
import { median } from "./median.ts";

const HOUR_MS = 3_600_000;
/** A shorter pause between submissions never ends a period. */
export const PAUSE_MS_MIN = 24 * HOUR_MS;

/** In the time of the jobs' `submitMs`. */
export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The jobs of an export, with times from its start. */
export interface SplitExport {
  /** The export's start, in the trace's time. */
  readonly startMs: number;
  /** The rest of each job that waited or ran then. */
  readonly early: readonly TraceJob[];
  readonly later: readonly TraceJob[];
}

/**
 * `sacct -S` prints the older jobs that still waited or ran at its start time, but not that time. No job of the export
 * ended before it, and the first end follows it within about a median job's time. Jobs that came before that are early.
 *
 * @param jobs by submission
 */
export function splitEarlyJobs(jobs: readonly TraceJob[]): SplitExport {
  const firstEndMs = jobs.reduce((first, job) => Math.min(first, job.submitMs + turnaroundMs(job)), Infinity);
  const earlyBeforeMs = firstEndMs - (median(jobs.map(turnaroundMs)) ?? 0);
  const later = jobs.filter(({ submitMs }) => submitMs >= earlyBeforeMs);
  const startMs = later[0]?.submitMs ?? 0;
  const early = jobs.filter(({ submitMs }) => submitMs < earlyBeforeMs).map((job) => cutAt(job, startMs));
  return {
    startMs,
    early: early.filter(({ runMs }) => runMs > 0).toSorted((a, b) => a.submitMs - b.submitMs),
    later: later.map((job) => ({ ...job, submitMs: job.submitMs - startMs })),
  };
}

/**
 * From the first submission to the last, without stray ones; or as long as the work needs on all GPUs, if that is longer.
 *
 * @param jobs by submission
 */
export function findPeriod(jobs: readonly TraceJob[], capacityGpus: number): Period {
  const { fromMs, untilMs } = trimStrays(jobs.map(({ submitMs }) => Math.max(0, submitMs)));
  const workGpuMs = jobs
    .filter(({ submitMs }) => submitMs >= fromMs && submitMs <= untilMs)
    .reduce((sum, { runMs, gpus }) => sum + runMs * gpus, 0);
  return { fromMs, untilMs: Math.max(untilMs, fromMs + workGpuMs / Math.max(1, capacityGpus)) };
}

function turnaroundMs({ recordedDelayMs = 0, runMs }: TraceJob): number {
  return recordedDelayMs + runMs;
}

function cutAt(job: TraceJob, startMs: number): TraceJob {
  const { submitMs, recordedDelayMs = 0, runMs, limitMs } = job;
  const ranMs = Math.max(0, startMs - submitMs - recordedDelayMs);
  return {
    ...job,
    // A running job has its GPUs before any waiting job is considered.
    submitMs: ranMs > 0 ? -1 : 0,
    runMs: runMs - ranMs,
    limitMs: limitMs === null ? null : limitMs - ranMs,
    isWarm: true,
  };
}

/**
 * A submission is stray beyond a pause that is twice as long as any in the middle half of the trace. That half is one of
 * hours with submissions, so that a large array weighs no more than a job.
 */
function trimStrays(times: readonly number[]): Period {
  const hours = [...Map.groupBy(times, (ms) => Math.floor(ms / HOUR_MS)).values()];
  const pauses = hours
    .slice(1)
    .map((hour, index) => ({ fromMs: hours[index]?.at(-1) ?? 0, untilMs: hour[0] ?? 0 }));
  const quarter = Math.floor(pauses.length / 4);
  const head = pauses.splice(0, quarter);
  const tail = pauses.splice(pauses.length - quarter);
  const limitMs = pauses.reduce(
    (most, { fromMs, untilMs }) => Math.max(most, 2 * (untilMs - fromMs)),
    PAUSE_MS_MIN,
  );
  const isLong = ({ fromMs, untilMs }: Period): boolean => untilMs - fromMs > limitMs;
  return {
    fromMs: head.findLast(isLong)?.untilMs ?? times[0] ?? 0,
    untilMs: tail.find(isLong)?.fromMs ?? times.at(-1) ?? 0,
  };
}
