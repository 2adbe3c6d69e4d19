import type { Command, SubmitJob } from "./command.ts";
import type { ChangeJob, JobUpdate, Requeue } from "./job/job-change.ts";
import type { JobSpec } from "./job/job.ts";
import type { SubmitTrial } from "./job/sweep-command.ts";
import type { ExportTarget, SetExport } from "./job/export.ts";

declare const admitted: unique symbol;

/** A result of `scheduler/admission`. The mark exists only for the compiler. */
export type Admitted<Value> = Value & { readonly [admitted]: true };

export type AdmittedChange =
  | { readonly kind: "hold" | "release" }
  | { readonly kind: "update"; readonly update: Admitted<JobUpdate>; readonly atOnce?: number | null }
  | (Requeue & { readonly ended?: { readonly spec: Admitted<JobSpec> } });

/** A command that a daemon may propose: one that makes or changes a job has passed admission. */
export type Proposal =
  | Exclude<Command, SubmitJob | SubmitTrial | ChangeJob | SetExport>
  | (SetExport & { readonly added?: { readonly target: Admitted<ExportTarget> } })
  | ((SubmitJob | SubmitTrial) & { readonly spec: Admitted<JobSpec> })
  | (ChangeJob & { readonly change: AdmittedChange });
