import type { JobSpec } from "./job.ts";

/** `sbatch --signal` begins `onPreempt` so in every release, and sets `savesOnNotice` beside it. A script that declares itself begins otherwise. */
export const SBATCH_SIGNAL_START = 'exec "$GPUMESH_BIN/slurm/preempt" ';

/** Whether the job's user has said that it saves at SIGTERM. A handler of `sbatch --signal` may only rescue its output. */
export function declaresSaveOnNotice(spec: Pick<JobSpec, "savesOnNotice" | "onPreempt">): boolean {
  return spec.savesOnNotice === true && spec.onPreempt?.startsWith(SBATCH_SIGNAL_START) !== true;
}

/** The `onPreempt` of `sbatch --signal` waits for the script's end. Any other waits only for its save. */
export function endsOnPreemptWithSave({ onPreempt = "" }: Pick<JobSpec, "onPreempt">): boolean {
  return !onPreempt.includes('"$GPUMESH_BIN/slurm/preempt" ');
}
