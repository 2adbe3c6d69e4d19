import { supports } from "../format.ts";
import type { JobRecord, JobSpec } from "./job.ts";

/** The command line of a batch script in every release. The group has its arguments. */
export const BATCH_COMMAND = /^exec "[^"]*\/slurm\/batch" (.*)/s;

export function forbidsRequeue(spec: JobSpec): boolean {
  return spec.requeue === undefined ? isLegacyNoRequeue(spec) : !spec.requeue;
}

/** Whether the job ends with its present attempt, however that is stopped. An attempt that has not started can be repeated. */
export function isInLastAttempt({ spec, state }: JobRecord): boolean {
  if (state.kind !== "running" && state.kind !== "terminating") return false;
  return state.startedAt !== null && supports(state.attempt, "noRequeue") && forbidsRequeue(spec);
}

/** `sbatch --no-requeue` as it is sent by clients up to 0.6.0, and to meshes before format 8. */
function isLegacyNoRequeue({ onNodeLost, fromPool, checkpoint, toolkit }: JobSpec): boolean {
  if (onNodeLost !== "fail" || fromPool?.["onNodeLost"] !== undefined) return false;
  return (
    checkpoint === undefined && toolkit.kind === "customToolkit" && BATCH_COMMAND.test(toolkit.commandLine)
  );
}
