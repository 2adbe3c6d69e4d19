import type { JobRecord, JobSpec } from "./job.ts";

/** The command line of a batch script in every release. The group has its arguments. */
export const BATCH_COMMAND = /^exec "[^"]*\/slurm\/batch" (.*)/s;

export function forbidsRequeue(spec: JobSpec): boolean {
  return spec.requeue === undefined ? isUnlabelledNoRequeue(spec) : !spec.requeue;
}

/** Whether the job ends with its present attempt, however that is stopped. An attempt that has not started can be repeated. */
export function isInLastAttempt({ spec, state }: JobRecord): boolean {
  if (state.kind !== "running" && state.kind !== "terminating") return false;
  return state.startedAt !== null && forbidsRequeue(spec);
}

/** `sbatch --no-requeue` in a stored job that has no `requeue`. */
function isUnlabelledNoRequeue({ onNodeLost, fromPool, checkpoint, toolkit }: JobSpec): boolean {
  if (onNodeLost !== "fail" || fromPool?.["onNodeLost"] !== undefined) return false;
  return (
    checkpoint === undefined && toolkit.kind === "customToolkit" && BATCH_COMMAND.test(toolkit.commandLine)
  );
}
