import type { JobId } from "../ids.ts";

/** Keeps a job from being placed. The job keeps its position in the queue, and its dependants go on waiting. */
export interface JobHold {
  /** A user, or `RESTORE_HOLD.by`. */
  readonly by: string;
  /** An operator holds the job of another user, so only operators may release it. */
  readonly byOperator?: true;
}

/** No user has a name with a space. */
export const RESTORE_HOLD: JobHold = { by: "mesh restore" };

export type JobChange = { readonly kind: "hold" } | { readonly kind: "release" };

/** Changes a job, or everything of an array or a sweep that has not ended. Only from format 3 on. */
export interface ChangeJob {
  readonly kind: "changeJob";
  readonly at: number;
  readonly requestId: string;
  readonly job: JobId;
  readonly change: JobChange;
  readonly by: string;
}
