import { isOnSharedStorage } from "../../model/job/shared-storage.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import { whyNotRestarted } from "../../state/protection.ts";
import type { StateView } from "../../state/state-view.ts";

/**
 * Tells a new job with only a checkpoint directory what it can add, and what it gains; undefined for other jobs. It gains
 * only in a fair pool in which jobs wait.
 */
export function adviseDeclaringSaves(
  view: Pick<StateView, "mesh" | "queuedJobs">,
  spec: JobSpec,
): string | undefined {
  const { checkpoint, pool, savesOnNotice } = spec;
  if (checkpoint?.automatic !== true || savesOnNotice === true || hasDirectoryOfSbatch(spec))
    return undefined;
  if (spec.checkpointMark !== undefined) return undefined;
  const wouldGain = fairPreemptionOf(view.mesh, pool) !== undefined && whyNotRestarted(spec) === null;
  if (!wouldGain || !Iterator.from(view.queuedJobs()).some((job) => job.spec.pool === pool)) return undefined;
  const onNotice = "have it save on SIGTERM and add --saves-on-notice";
  const byMarks =
    "name the file that ends each save with --checkpoint-mark, which counts from its first match on";
  const ways = isOnSharedStorage(spec) ? onNotice : `${onNotice}, or ${byMarks}`;
  return `a checkpoint directory alone does not say that the job resumes. Only if the program loads its own saves: ${ways}. The job may then start sooner, on reserved GPUs of pool ${pool}, and may be preempted`;
}

function hasDirectoryOfSbatch({ checkpoint, toolkit }: JobSpec): boolean {
  return checkpoint?.path === "." && JSON.stringify(toolkit).includes("/slurm/batch");
}
