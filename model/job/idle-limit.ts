import type { JobId, PoolId } from "../ids.ts";
import { formatInstant } from "../text/instant.ts";
import type { JobState, JobSummary } from "./job.ts";

/** All GPUs of an attempt have been idle for half of its pool's limit. Instants are Unix ms. */
export interface IdleWarning {
  readonly attempt: number;
  readonly since: number;
  /** The job is cancelled then, unless one of its GPUs computes before. */
  readonly endsAt: number;
  /** The pool of the sidecar whose limit it is; absent for the job's own. */
  readonly pool?: PoolId;
}

/** Warns an idle job, and cancels it once the warning has run out. */
export interface NoteIdle {
  readonly kind: "noteIdle";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
  /** Null takes the warning back. */
  readonly warning: Omit<IdleWarning, "attempt"> | null;
}

/** Whether the idle limit applies to a job in this state. */
export function canBeIdle(
  state: JobState,
): state is Extract<JobState, { readonly kind: "starting" | "running" }> {
  return state.kind === "running" || state.kind === "starting";
}

/** The warning of the job's starting or running attempt. */
export function findIdleWarning({ idle, state }: JobSummary): IdleWarning | undefined {
  if (state.kind !== "starting" && state.kind !== "running") return undefined;
  return idle?.attempt === state.attempt.number ? idle : undefined;
}

export function describeIdleWarning(warning: IdleWarning, ownPool: string): string {
  const { since, endsAt, pool = ownPool } = warning;
  return `its GPUs have been idle since ${formatInstant(since)}; unless it uses them, it is cancelled at ${formatInstant(endsAt)}, by limits.idle of pool ${pool}`;
}
