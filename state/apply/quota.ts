import type { ApplyResult, SetQuota } from "../../model/command.ts";
import { WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { describeHolder, quotaKey } from "../../model/queueing/quota.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";

/** Refuses a quota below what is in use: no running job is ended for it, so the quota would not hold. */
export function setQuota(state: State, command: SetQuota): ApplyResult {
  return once(state, command.requestId, () => {
    const key = quotaKey(command.quota);
    const before = state.quotas.get(key);
    const { workspace, user, pool, gpus = before?.gpus ?? null, jobs = before?.jobs ?? null } = command.quota;
    const quota = { workspace, ...(user !== undefined && { user }), pool, gpus, jobs };
    const usage = state.usageOf(key);
    const used = { gpus: usage.gpuThousandths / WHOLE_GPU, jobs: usage.jobs };
    for (const what of ["gpus", "jobs"] as const) {
      const limit = quota[what];
      if (limit === null || limit >= used[what]) continue;
      const word = what === "gpus" ? "GPUs" : "running jobs";
      const has = `${describeHolder(quota)} has ${used[what]} ${word} in pool ${pool} now`;
      return refused(
        "impossible",
        `${has}, more than the new quota of ${limit}: set at least ${used[what]}, or cancel some of its jobs first`,
      );
    }
    if (gpus === null && jobs === null) state.removeQuota(key);
    else state.putQuota(quota);
    return APPLIED;
  });
}
