import type { PoolId } from "../../model/ids.ts";
import { thousandthsEach } from "../../model/job/gpu-part.ts";
import { activeAttempt, type JobRecord, type ReservedPart } from "../../model/job/job.ts";
import { holderKey, poolPart } from "../../model/queueing/account.ts";
import { gpusRequestedBy } from "../../model/queueing/quota.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { listLiveRecords } from "../../state/components.ts";
import { hasShortLimit } from "../../model/job/short-job.ts";

/** An amount of a pool. */
export interface Holding {
  readonly gpuThousandths: number;
  readonly slots: number;
}

type View = Pick<PlanView, "usageOf" | "poolSize" | "preemptionCosts">;

const NOTHING: Holding = { gpuThousandths: 0, slots: 0 };

/** Each user's share of each pool while a plan is made. */
export class Shares {
  readonly #view: View;
  #held = new Map<string, Holding>();
  /** What this plan has changed in the holdings of short jobs. */
  #shortChanges = new Map<string, Holding>();
  /** The short jobs that held resources before this plan, by user and pool. Computed on first use. */
  #shortJobs: ReadonlyMap<string, readonly JobRecord[]> | null = null;

  constructor(view: View) {
    this.#view = view;
  }

  /** The holding of the job's user in the job's pool. */
  heldBy(job: JobRecord): Holding {
    const key = keyOf(job);
    return this.#held.get(key) ?? this.#view.usageOf(key);
  }

  /** The part of that holding which is in short jobs. */
  heldShortBy(job: JobRecord): Holding {
    const holders = this.#view.preemptionCosts.values().map((cost) => cost.job);
    this.#shortJobs ??= Map.groupBy(holders.filter(hasShortLimit), keyOf);
    const key = keyOf(job);
    const change = this.#shortChanges.get(key) ?? NOTHING;
    return (this.#shortJobs.get(key) ?? []).reduce((sum, one) => plus(sum, holdingOf(one)), change);
  }

  /** Counts what the job's user gains, or with `-1` loses. */
  count(job: JobRecord, change: Holding, sign: 1 | -1): void {
    const key = keyOf(job);
    this.#held.set(key, plus(this.heldBy(job), change, sign));
    if (hasShortLimit(job))
      this.#shortChanges.set(key, plus(this.#shortChanges.get(key) ?? NOTHING, change, sign));
  }

  /** Returns a function that undoes all changes from now on. */
  checkpoint(): () => void {
    const before = [new Map(this.#held), new Map(this.#shortChanges)] as const;
    return () => void ([this.#held, this.#shortChanges] = before);
  }

  /** The part of its pool that the job's user holds, or would hold with `more`. */
  partHeldBy(job: JobRecord, more = NOTHING): number {
    return this.partOf(job.spec.pool, plus(this.heldBy(job), more));
  }

  /** See `poolPart`. */
  partOf(pool: PoolId, holding: Holding): number {
    return poolPart(holding, this.#view.poolSize(pool));
  }
}

export function plus(a: Holding, b: Holding, sign: 1 | -1 = 1): Holding {
  return { gpuThousandths: a.gpuThousandths + sign * b.gpuThousandths, slots: a.slots + sign * b.slots };
}

/** The least that the job holds once it runs. Whole nodes may give it more. */
export function requestedBy({ spec }: JobRecord): Holding {
  const { shape, nodeCount } = spec;
  const slots = shape.kind === "share" ? nodeCount * shape.slots : 0;
  return { gpuThousandths: gpusRequestedBy(spec) * thousandthsEach(shape), slots };
}

/** The job's holding on these nodes; by default, that of its attempt. */
export function holdingOf(
  job: JobRecord,
  parts: readonly (Pick<ReservedPart, "slots"> & {
    readonly gpus: number | readonly string[];
  })[] = activeAttempt(job)?.parts ?? [],
): Holding {
  const each = thousandthsEach(job.spec.shape);
  return parts.reduce<Holding>((sum, { gpus, slots }) => {
    const count = typeof gpus === "number" ? gpus : gpus.length;
    return plus(sum, { gpuThousandths: count * each, slots });
  }, NOTHING);
}

/** The sum of the holdings of all components of the active job in the pool. */
export function wholeHoldingOf(
  view: Pick<PlanView, "jobs" | "liveJob">,
  job: JobRecord,
  pool: PoolId,
): Holding {
  const inPool = listLiveRecords(view, view.liveJob(job.id) ?? job).filter(({ spec }) => spec.pool === pool);
  return inPool.reduce((sum, one) => plus(sum, holdingOf(one)), NOTHING);
}

function keyOf({ spec, submittedBy }: JobRecord): string {
  return holderKey({ pool: spec.pool, kind: "user", name: submittedBy });
}
