import type { Machine } from "../model/pool/machine.ts";
import { UNSERVED_MAX, type ScalingPlan, type PlannedMachine } from "../model/pool/scaling-plan.ts";
import type { PoolPlan } from "../model/pool/pool-plan.ts";
import type { JobId, PoolId } from "../model/ids.ts";
import type { JobRecord } from "../model/job/job.ts";
import { idleLimitSeconds } from "./shortage.ts";
import { lastHolders } from "./spared.ts";
import { overlay, type PlanView } from "../state/planning/what-if.ts";
import { autoscale } from "./autoscale.ts";
import { demandOf, type Demand } from "./demand.ts";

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
  const neededBy = (job: JobId): string => `${ids.has(job) ? "this job" : `job ${job}`} needs it`;

  const missing = demand.missing.filter((one) => one.pool === pool);
  const orders: PlannedMachine[] = [];
  const given = new Map<Machine["name"], string>();
  for (const command of autoscale(view, now, demand)) {
    if (command.kind === "giveUpMachine") given.set(command.machine, command.reason);
    if (command.kind !== "askMachine" || command.pool !== pool) continue;
    const { spot } = command;
    // It asks first for what the jobs need.
    const job = missing[orders.length]?.job;
    const reason = job === undefined ? keepsAtLeast(plan, spot) : neededBy(job);
    orders.push({ name: null, spot, action: "order", at: null, reason });
  }

  const own = [...view.cloud.machines.values()]
    .filter((machine) => machine.pool === pool)
    .toSorted((a, b) => (a.idleSince ?? Infinity) - (b.idleSince ?? Infinity) || 0);
  const goneFor = ({ name, state, evacuatingSince }: Machine): string | undefined =>
    state.kind === "unwanted"
      ? state.reason
      : (given.get(name) ??
        (evacuatingSince === undefined ? undefined : "its logs and results are being moved"));
  const spare = (spot: boolean): number =>
    own.filter((one) => one.spot === spot && goneFor(one) === undefined).length - rangeOf(plan, spot).least;
  const spares = new Map([false, true].map((spot) => [spot, spare(spot)]));

  const holders = lastHolders(view);
  const others = own.map((machine): PlannedMachine => {
    const { name, spot, state, idleSince } = machine;
    const gone = goneFor(machine);
    if (gone !== undefined) return { name, spot, action: "delete", at: null, reason: gone };
    const action = state.kind === "joined" ? "keep" : "wait";
    const job = view.allocationsOf(name)[0]?.job ?? demand.needed.get(name);
    if (job !== undefined) return { name, spot, action, at: null, reason: neededBy(job) };
    const reader = holders.get(name);
    if (reader !== undefined)
      return { name, spot, action, at: null, reason: `it holds the checkpoint or inputs of job ${reader}` };
    if ((view.nodes.get(name)?.vote ?? "barred") !== "barred")
      return { name, spot, action, at: null, reason: "it may vote" };
    const left = spares.get(spot) ?? 0;
    if (left <= 0) return { name, spot, action, at: null, reason: keepsAtLeast(plan, spot) };
    spares.set(spot, left - 1);
    const at = (idleSince ?? now) + idleLimitSeconds(view, plan, machine, demand, now) * 1_000;
    return { name, spot, action: "delete", at, reason: "no job needs it" };
  });
  return { machines: [...orders, ...others], unserved: unservedIn(view, pool, demand) };
}

const rangeOf = ({ spot, dedicated }: PoolPlan, isSpot: boolean): PoolPlan["spot"] =>
  isSpot ? spot : dedicated;

const keepsAtLeast = (plan: PoolPlan, spot: boolean): string =>
  `the pool's minimum size is ${rangeOf(plan, spot).least}`;

function unservedIn(view: PlanView, pool: PoolId, { needed }: Demand): readonly JobId[] {
  const served = new Set(needed.values());
  return Iterator.from(view.jobClasses())
    .flatMap((line) => line.jobs())
    .filter(({ id, spec }) => spec.pool === pool && !served.has(id))
    .map(({ id }) => id)
    .take(UNSERVED_MAX)
    .toArray();
}
