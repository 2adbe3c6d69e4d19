/** `need` and `arrival` orders of the mesh's own pools, and replicas of known policies. */
export const QUEUE_POLICIES = [
  "gpumesh",
  "arrival",
  "fifo",
  "sjf",
  "srsf",
  "tiresias",
  "themis",
  "easy",
] as const;
export type QueuePolicy = (typeof QUEUE_POLICIES)[number];

/**
 * What a policy sees of how long a job runs: exactly that, a time limit, or nothing. Where the trace has no limit, it
 * is twice the duration.
 */
export const DURATION_RULES = ["known", "limits", "unknown"] as const;
export type DurationRule = (typeof DURATION_RULES)[number];

/** For a trace that does not say which jobs are resumable. */
export const ASSUMED_RESUMABLE_PERCENT = 60;

export const TRACE_FORMATS = ["muri", "philly", "swf", "gpumesh", "sacct", "teams"] as const;
export type TraceFormat = (typeof TRACE_FORMATS)[number];
