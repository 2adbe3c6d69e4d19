/** The save that a stopping attempt makes in its grace period, and what the loss of a node means for it. */
import { takesSnapshots } from "../model/job/declared-saves.ts";
import { withWarning } from "../model/job/job-warning.ts";
import type { JobRecord, JobSpec, JobState } from "../model/job/job.ts";
import { savesItsWork, stopGraceMs } from "../model/job/time-limits.ts";
import { hasSavedOnNotice } from "./last-preemption.ts";

type Terminating = Extract<JobState, { readonly kind: "terminating" }>;

/** The grace period in which the attempt may write a last checkpoint; 0 for none. */
export function lastSaveMs(spec: JobSpec, { attempt, startedAt, outcome, graceMs }: Terminating): number {
  if (attempt.cannotContinue || spec.checkpoint === undefined || startedAt === null) return 0;
  return graceMs ?? (savesItsWork(outcome) ? stopGraceMs(spec) : 0);
}

/** Whether that checkpoint may still come. No node reports its stop before the last snapshot is taken or given up. */
export function awaitsLastSave(spec: JobSpec, current: Terminating): boolean {
  const kinds = new Set(current.attempt.parts.map(({ progress }) => progress.kind));
  const isOver = kinds.has("lost") || (kinds.has("stopped") && takesSnapshots(spec));
  return !isOver && lastSaveMs(spec, current) > 0;
}

/** The job whose attempt has just ended, with a warning if a lost node may have cost it that checkpoint. */
export function warnOfDroppedSave(job: JobRecord): JobRecord {
  const { spec, state } = job;
  if (state.kind !== "terminating" || lastSaveMs(spec, state) === 0 || hasSavedOnNotice(job)) return job;
  const lost = state.attempt.parts.find(({ progress }) => progress.kind === "lost");
  if (lost === undefined) return job;
  const text = `the node was lost before the job had stopped, so its last save may be missing. To see which checkpoint is kept: gpumesh job show ${job.id}`;
  const warning = { kind: "droppedSave", attempt: state.attempt.number, node: lost.node, text } as const;
  return { ...job, warnings: withWarning(job.warnings ?? [], warning) };
}
