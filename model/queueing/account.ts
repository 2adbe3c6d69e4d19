import { WHOLE_GPU } from "../job/gpu-part.ts";
import type { PoolId } from "../ids.ts";
import type { JobSummary } from "../job/job.ts";
import { quotaKey } from "./quota.ts";

/** Whose use of a pool is counted: a user's in all workspaces, or a workspace's by all of its users. */
export interface Holder {
  readonly pool: PoolId;
  readonly kind: "workspace" | "user";
  readonly name: string;
}

export interface Spent {
  readonly gpuSeconds: number;
  readonly slotSeconds: number;
}

/** What a holder has used in attempts that have ended. It halves at each midnight (UTC), so old use is forgotten. */
export interface Account extends Holder, Spent {
  /** When the account was last written, in whole days since 1970. */
  readonly day: number;
}

const SECONDS_OF_DAY = 86_400;

/** Whole seconds, so that a sum is exact whatever the order of its parts. */
export function secondsOf(ms: number): number {
  return Math.floor(ms / 1_000);
}

/** Also the key of the holder's quota. */
export function holderKey({ pool, kind, name }: Holder): string {
  return quotaKey(kind === "workspace" ? { workspace: name, pool } : { workspace: "", user: name, pool });
}

/** The holders whose accounts count the job's use. */
export function holdersOf({
  spec,
  submittedBy,
}: Pick<JobSummary, "spec" | "submittedBy">): readonly Holder[] {
  const { pool, workspace } = spec;
  return [
    { pool, kind: "workspace", name: workspace },
    { pool, kind: "user", name: submittedBy },
  ];
}

/** The account as it counts at `now` (Unix ms): halved once for each midnight since it was written. */
export function agedTo(account: Account, now: number): Account {
  const day = Math.max(account.day, Math.floor(secondsOf(now) / SECONDS_OF_DAY));
  const halved = (amount: number): number => Math.floor(amount / 2 ** (day - account.day));
  return {
    ...account,
    day,
    gpuSeconds: halved(account.gpuSeconds),
    slotSeconds: halved(account.slotSeconds),
  };
}

/** The use as a number of days of the whole pool. GPUs or slots count, whichever are the larger part of the pool. */
export function poolDays(
  { gpuSeconds, slotSeconds }: Spent,
  pool: { readonly gpus: number; readonly slots: number },
): number {
  const part = (spent: number, all: number): number => (all === 0 ? 0 : spent / (all * SECONDS_OF_DAY));
  return Math.max(part(gpuSeconds, pool.gpus), part(slotSeconds, pool.slots));
}

/** The part of the pool that is held, from 0 to 1. GPUs or slots count, whichever are the larger part. */
export function poolPart(
  { gpuThousandths, slots }: { readonly gpuThousandths: number; readonly slots: number },
  pool: { readonly gpus: number; readonly slots: number },
): number {
  const gpuPart = pool.gpus === 0 ? 0 : gpuThousandths / (pool.gpus * WHOLE_GPU);
  return Math.max(gpuPart, pool.slots === 0 ? 0 : slots / pool.slots);
}
