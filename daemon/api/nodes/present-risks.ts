import type { Mesh } from "../../../proto/gen/gpumesh/v1/Mesh.ts";
import type { MeshPicture } from "../../../scheduler/explain/examine-mesh.ts";
import { countConfined } from "../../../model/users/confinement.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { ApiContext } from "../api-context.ts";
import { idleJobs } from "../jobs/idle-jobs.ts";
import { mainId } from "../../../model/job/components.ts";
import { nameHolder } from "../../../scheduler/explain/components.ts";

const IDLE_JOBS_MAX = 100;

export function presentRisks(
  view: StateView,
  context: ApiContext,
  user: Principal,
): Mesh & MeshPicture["status"] {
  const isSeen = seenBy(user);
  const idle = idleJobs(view.activeJobs(), context.activityOf)
    .filter(({ job }) => isSeen(job.spec.workspace))
    .map(({ job, gpus, since }) => {
      const { spec, submittedBy } = job;
      return {
        jobId: mainId(job),
        name: nameHolder(job),
        user: submittedBy,
        pool: spec.pool,
        gpus,
        sinceMs: since,
      };
    });
  return {
    userIsolation: view.mesh?.userIsolation === true,
    ...(view.mesh?.ownJobsOnly === true && { ownJobsOnly: true }),
    confinedUsers: countConfined(view.mesh),
    idleJobs: idle.filter(({ gpus }) => gpus > 0).slice(0, IDLE_JOBS_MAX),
    idleCpuJobs: idle.filter(({ gpus }) => gpus === 0).slice(0, IDLE_JOBS_MAX),
  };
}
