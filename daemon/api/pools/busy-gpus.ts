import type { BusyGpus } from "../../../proto/gen/gpumesh/v1/BusyGpus.ts";
import { WHOLE_GPU } from "../../../model/job/gpu-part.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import { whyNeverPreempted } from "../../../state/protection.ts";
import type { Visibility } from "../../../state/visibility.ts";
import { gpusOf } from "../jobs/idle-jobs.ts";
import { mainId } from "../../../model/job/components.ts";

export const GROUPS_MAX = 20;
const JOBS_NAMED_MAX = 3;

/** Divides the GPUs of a pool's active jobs into those that fair preemption can take, and the rest. Undefined for no GPUs. */
export function presentBusyGpus(
  active: readonly JobRecord[],
  visibility: Visibility,
  now: number,
): BusyGpus | undefined {
  const holders = active.filter((job) => gpusOf(job) > 0);
  if (holders.length === 0) return undefined;
  const resumable: JobRecord[] = [];
  const groups = new Map<string, { user: string; reason: string; members: JobRecord[] }>();
  for (const job of holders) {
    const why = whyNeverPreempted(job, now);
    if (why === null) {
      resumable.push(job);
      continue;
    }
    const isShown = visibility.showsWorkspace(job.spec.workspace);
    const user = isShown ? job.submittedBy : "";
    const reason = isShown ? why : "is in another workspace";
    const key = `${user} ${reason}`;
    const group = groups.get(key) ?? { user, reason, members: [] };
    group.members.push(job);
    groups.set(key, group);
  }
  const exempt = [...groups.values()].map(({ user, reason, members }) => {
    const ids = [...new Set(members.map(mainId))];
    return { user, reason, gpus: sumGpus(members), jobs: ids.length, jobIds: ids.slice(0, JOBS_NAMED_MAX) };
  });
  return {
    total: sumGpus(holders),
    resumable: sumGpus(resumable),
    exempt: exempt.toSorted((a, b) => b.gpus - a.gpus).slice(0, GROUPS_MAX),
  };
}

function sumGpus(jobs: readonly JobRecord[]): number {
  const gpus = jobs.reduce((sum, job) => sum + gpusOf(job), 0);
  return Math.round(gpus * WHOLE_GPU) / WHOLE_GPU;
}
