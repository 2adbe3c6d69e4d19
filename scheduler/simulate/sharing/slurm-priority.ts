import type { Task } from "../queue/task.ts";

const DAY_MS = 86_400_000;
/** PriorityDecayHalfLife and PriorityMaxAge are Slurm's defaults. The weights have none. */
export const HALF_LIFE_MS = 7 * DAY_MS;
export const AGE_MS_MAX = 7 * DAY_MS;
export const FAIR_SHARE_WEIGHT = 10_000;
export const AGE_WEIGHT = 1_000;

/** A user's usage. */
export interface Account {
  /** The GPUs for which the user is charged now. */
  gpus: number;
  gpuMs: number;
  /** The classic factor: 1 without usage, and 0.5 for exactly the user's share. Null until it is needed. */
  fairShare: number | null;
}

/** Slurm's multifactor priority, by decaying GPU time and age. All users have equal shares. */
export class SlurmPriority {
  readonly #accounts: ReadonlyMap<string, Account>;
  #totalGpuMs = 1;
  #now = 0;

  constructor(tasks: readonly Task[]) {
    const users = new Set(tasks.map(({ job }) => job.user));
    this.#accounts = new Map(users.values().map((user) => [user, { gpus: 0, gpuMs: 0, fairShare: null }]));
  }

  account({ job }: Task): Account {
    const account = this.#accounts.get(job.user);
    if (account === undefined) throw new Error(`${job.user} has no job in the workload`);
    return account;
  }

  /** Charges the time until `now`. Call it before the `gpus` of an account change. */
  advance(now: number): void {
    if (now === this.#now) return;
    const passedMs = now - this.#now;
    const decay = 2 ** (-passedMs / HALF_LIFE_MS);
    let totalGpuMs = 1;
    for (const account of this.#accounts.values()) {
      account.gpuMs = account.gpuMs * decay + account.gpus * passedMs;
      account.fairShare = null;
      totalGpuMs += account.gpuMs;
    }
    this.#now = now;
    this.#totalGpuMs = totalGpuMs;
  }

  rank(account: Account, eligibleAt: number): number {
    account.fairShare ??= 2 ** (-(account.gpuMs / this.#totalGpuMs) * this.#accounts.size);
    const age = Math.min(1, (this.#now - eligibleAt) / AGE_MS_MAX);
    return FAIR_SHARE_WEIGHT * account.fairShare + AGE_WEIGHT * age;
  }
}
