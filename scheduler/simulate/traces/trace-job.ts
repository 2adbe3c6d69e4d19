/** One job of a recorded workload. Durations are in ms. */
export interface TraceJob {
  readonly name: string;
  readonly user: string;
  readonly gpus: number;
  /** From the submission of the first job of the trace. */
  readonly submitMs: number;
  /** How long it runs if nothing interrupts it. */
  readonly runMs: number;
  /** The time limit that its user gave; null for none. */
  readonly limitMs: number | null;
  /** What each start costs before the job works. */
  readonly startMs: number;
  /** On how many nodes it ran; absent if the trace does not say. */
  readonly nodes?: number;
  /** Absent if the trace does not say. */
  readonly saves?: SaveHabit;
  /** How long it really waited, before all its runs; absent if the trace does not say. */
  readonly recordedDelayMs?: number;
  /** It was submitted before the trace began, so its delay is unknown. */
  readonly isWarm?: boolean;
}

/** When a job saves its work. A job that promises the mark file but never saved has a timer of Infinity. */
export type SaveHabit =
  | { readonly kind: "never" }
  | { readonly kind: "notice" }
  | { readonly kind: "timer"; readonly everyMs: number };

/** What a start costs where the trace does not say it. */
export const USUAL_START_MS = 10_000;

/** What a trace says, and how many of its jobs never ran. */
export interface Trace {
  readonly jobs: readonly TraceJob[];
  readonly withoutRun: number;
  /** The first submission by the trace's own clock, in ms. */
  readonly originMs: number;
  /** A note for the user about jobs that are missing. */
  readonly remark?: string;
}

/** Sorts the jobs by submission, and counts their times from the first one. Leaves out jobs that never ran. */
export function traceOf(jobs: readonly TraceJob[]): Trace {
  const ran = jobs.filter(({ gpus, runMs }) => gpus > 0 && runMs > 0);
  const first = ran.reduce((least, { submitMs }) => Math.min(least, submitMs), Infinity);
  return {
    jobs: ran
      .map((job) => ({ ...job, submitMs: job.submitMs - first }))
      .toSorted((a, b) => a.submitMs - b.submitMs),
    withoutRun: jobs.length - ran.length,
    originMs: first,
  };
}
