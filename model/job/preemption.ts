import type { JobId, PoolId } from "../ids.ts";
import type { JobSpec, JobSummary, Outcome, ReservedPart } from "./job.ts";

/** The rules of a pool with `preemption: fair`. With `longJob`, a much smaller job of the same owner waits. */
export type FairRule = "backfill" | "consolidation" | "fairShare" | "longJob" | "shortJob";

export type PreemptionRule = "priority" | FairRule;

/** As users read them. */
export const RULE_NAMES: Readonly<Record<PreemptionRule, string>> = {
  priority: "priority",
  longJob: "much smaller",
  backfill: "preemptible backfill",
  consolidation: "consolidation",
  fairShare: "fair share",
  shortJob: "short job",
};

/** One attempt of a job. */
export interface JobAttempt {
  readonly job: JobId;
  readonly attempt: number;
}

/** An attempt that is preempted. */
export interface PreemptedAttempt extends JobAttempt {
  /** Absent for `priority`. */
  readonly rule?: FairRule;
  /** For `consolidation`: where it moves. */
  readonly destination?: readonly ReservedPart[];
  /** For the victim of a short job: its nodes stay reserved, and it should have them back then (Unix ms). */
  readonly returnsAt?: number;
}

/** A job's newest preemption in a pool with `preemption: fair`, or in any pool if the job saves. */
export interface LastPreemption extends Pick<PreemptedAttempt, "attempt" | "destination" | "returnsAt"> {
  /** Unix ms. */
  readonly at: number;
  readonly rule: PreemptionRule;
  readonly by: JobId;
  /** The jobs that preempted it before, and had not ended at `at`. */
  readonly earlierBy?: readonly JobId[];
  /** The run time since its last declared save. Once the attempt has ended, a save of the grace period counts. */
  readonly lostMs: number;
  /** The exit code of its promised save could not be read, so that is no missed save. */
  readonly hasUnknownExit?: true;
  /** How many attempts in a row were preempted before they had saved. */
  readonly unsavedInARow: number;
  /** How often the job was preempted in such a pool, other than by priority. */
  readonly fairCount: number;
}

/** The jobs that have preempted this one, and may still run. */
export function listPreemptors({ preempted }: { readonly preempted?: LastPreemption }): readonly JobId[] {
  return preempted === undefined ? [] : [...(preempted.earlierBy ?? []), preempted.by];
}

/** How an attempt ends that has to leave its nodes, as users read it. */
export type Displacement = "preempted" | "moved";

/** Undefined for any other end. */
export function findDisplacement(outcome: Outcome): Displacement | undefined {
  if (outcome.kind !== "retry") return undefined;
  const { cause } = outcome;
  if (cause.kind === "preemption") return cause.rule === "consolidation" ? "moved" : "preempted";
  return cause.kind === "move" ? "moved" : undefined;
}

/** Whether another job has ended the attempt. */
export function isPreemption(outcome: Outcome): boolean {
  return outcome.kind === "retry" && outcome.cause.kind === "preemption" && !isResumeTest(outcome);
}

/** Null unless the job is queued because of a preemption. */
export function findRequeuingPreemption({
  state,
  history,
}: JobSummary): { readonly displacement: Displacement; readonly reason: string } | null {
  const outcome = history.at(-1)?.outcome;
  if (state.kind !== "queued" || outcome?.kind !== "retry" || !isPreemption(outcome)) return null;
  // A user may have cancelled and requeued the job since.
  if (state.because !== outcome.reason) return null;
  return { displacement: findDisplacement(outcome) ?? "preempted", reason: outcome.reason };
}

/** The attempts of a job that one rule has preempted in one pool. */
export interface PreemptionSum {
  readonly pool: PoolId;
  readonly rule: PreemptionRule;
  readonly count: number;
  readonly ranGpuSeconds: number;
  /** The part of that after their last declared saves. */
  readonly lostGpuSeconds: number;
}

export function isResumeTest(outcome: Outcome): boolean {
  return outcome.kind === "retry" && outcome.cause.kind === "preemption" && outcome.cause.isTest === true;
}

/** The command of `gpumesh shell --detach` begins so in every release. Nothing else marks such a job. */
export const DETACHED_SHELL_START = "mark=$GPUMESH_JOB_TEMP/.idle ";

export function isDetachedShell({ toolkit }: Pick<JobSpec, "toolkit">): boolean {
  return toolkit.kind === "customToolkit" && toolkit.commandLine.startsWith(DETACHED_SHELL_START);
}
