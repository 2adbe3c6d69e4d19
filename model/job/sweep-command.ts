import type { JobId } from "../ids.ts";
import type { JobSpec } from "./job.ts";
import type { Sweep, SweepRules } from "./sweep.ts";
import type { MetricReading } from "../metrics/metric.ts";
import type { Confinement } from "../users/confinement.ts";

/* The commands about sweeps; see Command. */

export interface SubmitSweep {
  readonly kind: "submitSweep";
  readonly at: number;
  readonly requestId: string;
  readonly submittedBy: string;
  readonly sweep: Pick<Sweep, "name" | "file" | "trials" | "atOnce" | "attached" | "data" | "inputsFrom"> &
    SweepRules &
    Confinement;
}

/** The next trial of a sweep becomes a job. */
export interface SubmitTrial {
  readonly kind: "submitTrial";
  readonly at: number;
  /** The job's spec, which names the sweep and the trial. */
  readonly spec: JobSpec;
}

/** A running trial has reached further rungs of early stopping. */
export interface NoteRungs {
  readonly kind: "noteRungs";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
  readonly reading: MetricReading;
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
