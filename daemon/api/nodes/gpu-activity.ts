import type { GpuActivity__Output as GpuActivity } from "../../../proto/gen/gpumesh/v1/GpuActivity.ts";
import type { IdleJob__Output as IdleJob } from "../../../proto/gen/gpumesh/v1/IdleJob.ts";
import { activeAttempt, type JobRecord } from "../../../model/job/job.ts";
import type { ApiContext } from "../api-context.ts";
import { mainId } from "../../../model/job/components.ts";
import { nameHolder } from "../../../scheduler/explain/components.ts";

const HOLDERS_MAX = 100;

/** Counts the GPUs of all active jobs, each GPU once, but names only the jobs of workspaces that are seen. */
export function presentGpuActivity(
  active: Iterable<JobRecord>,
  { gpuMeterOf, now }: Pick<ApiContext, "gpuMeterOf" | "now">,
  isSeen: (workspace: string) => boolean,
): GpuActivity {
  const [computing, idle] = [new Set<object>(), new Set<object>()];
  const holders: IdleJob[] = [];
  for (const job of active) {
    const { parts = [], placedAt = 0 } = activeAttempt(job) ?? {};
    const readings = parts.flatMap(({ node, gpus }) =>
      gpus.flatMap((uuid) => gpuMeterOf(node)?.readingOf(uuid) ?? []),
    );
    let [gpus, sinceMs] = [0, placedAt];
    for (const reading of readings)
      if (reading.idleMs === 0) computing.add(reading);
      else if (reading.idleMs !== undefined) {
        idle.add(reading);
        gpus += 1;
        sinceMs = Math.max(sinceMs, now() - reading.idleMs);
      }
    const { pool, workspace } = job.spec;
    if (gpus > 0 && isSeen(workspace))
      holders.push({ jobId: mainId(job), name: nameHolder(job), user: job.submittedBy, pool, gpus, sinceMs });
  }
  const idleHolders = holders.toSorted((a, b) => b.gpus - a.gpus || a.jobId - b.jobId).slice(0, HOLDERS_MAX);
  return { computing: computing.size, idle: idle.size, idleHolders };
}
