import type { JobId } from "../ids.ts";

/** One command removes at most this many jobs, so that applying it does not take long. */
export const REMOVED_AT_ONCE_MAX = 1_000;

/**
 * Removes the details of ended jobs, arrays or sweeps: all of them, or none if one has not ended.
 */
export interface RemoveJobs {
  readonly kind: "removeJobs";
  readonly at: number;
  readonly requestId: string;
  readonly jobs: readonly JobId[];
  readonly by: string;
}

/** Deletes the records of removed jobs, and of removed arrays and sweeps with their jobs. */
export interface PurgeJobs {
  readonly kind: "purgeJobs";
  readonly at: number;
  readonly jobs: readonly JobId[];
}
