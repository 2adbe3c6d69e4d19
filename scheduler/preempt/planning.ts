import type { JobRecord, JobSpec, ReservedPart } from "../../model/job/job.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import type { Draft } from "../placement/draft.ts";
import { demandOn } from "../../state/capacity.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PreemptionCost } from "../../state/planning/preemption-cost.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { Protection } from "../../state/protection.ts";
import type { Shares } from "./shares.ts";
import type { Taking } from "../../model/queueing/quota.ts";

/** One pass over the queue. `view` stays as it is; `draft`, `quotaHeadroom` and `shares` follow each decision. */
export interface Planning {
  readonly view: PlanView;
  readonly draft: Draft;
  /** Unix ms. */
  readonly now: number;
  /** The GPUs that the quotas still allow. */
  readonly quotaHeadroom: {
    permits(job: JobRecord, gpus: number): boolean;
    permitsAll(job: JobRecord, takings: readonly Taking[]): boolean;
    forPlacing(job: JobRecord): (spec: JobSpec, gpus: number) => boolean;
    take(job: JobRecord, gpus: number): void;
    giveBack(job: JobRecord, gpus: number): void;
  };
  /** The cost of preempting a job at `now` (Unix ms), in GPU-seconds. */
  readonly price: (cost: PreemptionCost, now: number) => number;
  readonly shares: Shares;
  /** Whether new machines of their pools could take these components now; absent if the plan counts on none. */
  readonly couldRent?: (components: readonly JobRecord[]) => boolean;
  /** Whether a job with this protection may be preempted. The scheduler takes only null; a forecast may look ahead. */
  readonly isOver: (protection: Protection | null) => boolean;
}

export function isInFairPool({ view }: Pick<Planning, "view">, { spec }: JobRecord): boolean {
  return fairPreemptionOf(view.mesh, spec.pool) !== undefined;
}

/**
 * Returns a test of whether one more component of a job can run on new machines. Such a component needs no reservation. Its machines
 * are ordered once the others fit, so those must have their nodes first, and keep them during the boot.
 */
export function startRenting({ couldRent }: Planning): (component: JobRecord) => boolean {
  const rented: JobRecord[] = [];
  return (component) => couldRent?.([...rented, component]) === true && rented.push(component) > 0;
}

/** The job's reservation on these nodes. */
export function partsOn(job: JobRecord, nodes: readonly FreeCapacity[]): readonly ReservedPart[] {
  return nodes.map(({ record }) => ({ node: record.id, ...demandOn(job.spec.shape, record) }));
}

export function byName(a: FreeCapacity, b: FreeCapacity): number {
  return a.record.id < b.record.id ? -1 : 1;
}
