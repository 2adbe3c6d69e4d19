import { WHOLE_GPU, thousandthsEach } from "../job/gpu-part.ts";
import type { PoolId } from "../ids.ts";
import type { JobRecord, JobSpec } from "../job/job.ts";

/** The resources of a pool that the jobs of a workspace, or of a user, may hold at the same time. Null means no limit. */
export interface Quota {
  /** Empty in the quota of a user, which is for all workspaces together. */
  readonly workspace: string;
  readonly user?: string;
  readonly pool: PoolId;
  readonly gpus: number | null;
  readonly jobs: number | null;
}

/** What jobs hold at the same time. */
export interface Usage {
  readonly jobs: number;
  readonly gpuThousandths: number;
  readonly slots: number;
  /**
   * The sum, over all held GPUs, of the time since which each is held (Unix s). The number of GPUs times the current
   * time, less this sum, is their GPU-seconds.
   */
  readonly gpusSince: number;
  readonly slotsSince: number;
}

export const NO_USAGE: Usage = { jobs: 0, gpuThousandths: 0, slots: 0, gpusSince: 0, slotsSince: 0 };

/** What a quota limits. */
export type Counted = Pick<Usage, "jobs" | "gpuThousandths">;

/** Whose quota it is. */
type QuotaHolder = Pick<Quota, "workspace" | "user" | "pool">;

/** Identifies the workspace or the user in the pool; no name contains a space. */
export function quotaKey({ workspace, user, pool }: QuotaHolder): string {
  return user === undefined ? `${workspace} ${pool}` : `user ${user} ${pool}`;
}

export function describeHolder({ workspace, user }: QuotaHolder): string {
  return user === undefined ? `workspace ${workspace}` : `user ${user}`;
}

/** A job, as far as quotas go. */
export type Asker = Pick<JobRecord, "spec" | "submittedBy">;

/** The keys under which a job counts: that of its workspace, and that of its user. */
export function quotaKeysOf({ spec: { workspace, pool }, submittedBy: user }: Asker): readonly string[] {
  return [quotaKey({ workspace, pool }), quotaKey({ workspace, user, pool })];
}

/** The quotas that hold for a job. */
export function quotasOf(quotas: ReadonlyMap<string, Quota>, job: Asker): readonly Quota[] {
  return quotas.size === 0 ? [] : quotaKeysOf(job).flatMap((key) => quotas.get(key) ?? []);
}

/** A job, or one of its components, with the number of GPUs that it takes, or has a part of. */
export interface Taking {
  readonly job: Asker;
  readonly gpus: number;
}

/** The thousandths of GPUs that the components of one job take together of each quota. */
export function sumByQuota(
  quotas: ReadonlyMap<string, Quota>,
  takings: readonly Taking[],
): ReadonlyMap<Quota, number> {
  const sums = new Map<Quota, number>();
  for (const { job, gpus } of takings)
    for (const quota of quotasOf(quotas, job))
      sums.set(quota, (sums.get(quota) ?? 0) + gpus * thousandthsEach(job.spec.shape));
  return sums;
}

/** Whether one more job is within the quota. */
export function permits(quota: Quota, usage: Counted, gpuThousandths: number): boolean {
  const isWithin = usage.gpuThousandths + gpuThousandths <= (quota.gpus ?? Infinity) * WHOLE_GPU;
  return usage.jobs < (quota.jobs ?? Infinity) && isWithin;
}

/**
 * The least number of GPUs that the job takes; a part of a GPU counts as one. Whole nodes may have more than it asks
 * for.
 */
export function gpusRequestedBy({ nodeCount, shape }: Pick<JobSpec, "nodeCount" | "shape">): number {
  return nodeCount * (shape.kind === "share" ? shape.gpus : shape.gpusAtLeast);
}
