import { UNSERVED_MAX, type ScalingPlan, type PlannedMachine } from "../../model/pool/scaling-plan.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import type { JobId, PoolId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { CatalogueLookup } from "../../state/artifacts/lookup.ts";
import { overlay, type PlanView } from "../../state/planning/what-if.ts";
import { autoscale } from "./autoscale.ts";
import { demandOf, type Demand } from "./demand.ts";
import { decideFates, type Decision } from "./fate.ts";
import { describeFate } from "./stays.ts";
import { listComponents } from "../../model/job/components.ts";

/**
 * What `autoscale` does for the pool now, and what it leaves as it is, each with the reason. Null if the mesh makes no
 * machines for the pool.
 *
 * @param now Unix ms
 * @param supposed jobs that are queued too. Nobody has submitted them, so users do not know their numbers.
 */
export function scalingPlanOf(
  present: PlanView,
  pool: PoolId,
  now: number,
  supposed: readonly JobRecord[] = [],
): ScalingPlan | null {
  const plan = present.cloud.plans.get(pool);
  if (plan === undefined) return null;
  const view = supposed.length === 0 ? present : overlay(present, { kind: "queued", jobs: supposed });
  const demand = demandOf(view, now);
  const ids = new Set(supposed.map(({ id }) => id));
  const nameJob = (job: JobId): string => (ids.has(job) ? "this job" : `job ${job}`);

  const missing = demand.missing.filter((one) => one.pool === pool);
  const orders: PlannedMachine[] = [];
  for (const command of autoscale(view, now, demand)) {
    if (command.kind !== "askMachine" || command.pool !== pool) continue;
    const { spot } = command;
    // It asks first for what the jobs need.
    const job = missing[orders.length]?.job;
    const reason = job === undefined ? keepsAtLeast(plan, spot) : `${nameJob(job)} needs it`;
    orders.push({ name: null, spot, action: "order", at: null, reason });
  }

  const lookup = new CatalogueLookup(view.committed, now);
  const others = decideFates(view, demand, now)
    .filter(({ machine }) => machine.pool === pool)
    .map((decision): PlannedMachine => {
      const { name, spot } = decision.machine;
      const { reason } = describeFate(lookup, decision, { nameJob });
      return { name, spot, ...nextStep(decision), reason };
    });
  return { machines: [...orders, ...others], unserved: unservedIn(view, pool, demand) };
}

function nextStep({ machine, fate }: Decision): Pick<PlannedMachine, "action" | "at"> {
  if (fate.kind === "idles") return { action: "delete", at: fate.until };
  if (fate.kind === "goes" || fate.kind === "evacuates" || machine.state.kind === "unwanted")
    return { action: "delete", at: null };
  return { action: machine.state.kind === "joined" ? "keep" : "wait", at: null };
}

const rangeOf = ({ spot, dedicated }: PoolPlan, isSpot: boolean): PoolPlan["spot"] =>
  isSpot ? spot : dedicated;

const keepsAtLeast = (plan: PoolPlan, spot: boolean): string =>
  `the pool's minimum size is ${rangeOf(plan, spot).least}`;

function unservedIn(view: PlanView, pool: PoolId, { needed }: Demand): readonly JobId[] {
  const served = new Set(needed.values());
  return Iterator.from(view.jobClasses())
    .flatMap((line) => line.jobs())
    .filter(({ id, spec }) => listComponents(spec).some((one) => one.pool === pool) && !served.has(id))
    .map(({ id }) => id)
    .take(UNSERVED_MAX)
    .toArray();
}
