import type { JobId } from "../ids.ts";
import type { JobSpec } from "./job.ts";
import type { Sweep } from "./sweep.ts";

/* The commands about sweeps; see Command. */

export interface SubmitSweep {
  readonly kind: "submitSweep";
  readonly at: number;
  readonly requestId: string;
  readonly submittedBy: string;
  readonly sweep: Pick<Sweep, "name" | "file" | "trials" | "atOnce">;
}

/** The next trial of a sweep becomes a job. */
export interface SubmitTrial {
  readonly kind: "submitTrial";
  readonly at: number;
  /** The job's spec, which names the sweep and the trial. */
  readonly spec: JobSpec;
}

/** Submits no more trials, and ends those that have not ended. */
export interface StopSweep {
  readonly kind: "stopSweep";
  readonly at: number;
  readonly requestId: string;
  readonly sweep: JobId;
  readonly by: string;
  /** Why the sweep stops; absent if a user stopped it. */
  readonly reason?: string;
}

/** Submits the failed and the cancelled trials again, and then those that are left. */
export interface ResubmitSweep {
  readonly kind: "resubmitSweep";
  readonly at: number;
  readonly requestId: string;
  readonly sweep: JobId;
}
