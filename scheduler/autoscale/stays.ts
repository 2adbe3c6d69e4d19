import type { NodeId } from "../model/ids.ts";
import type { Finding } from "../model/node/finding.ts";
import { machinePrice, planFor } from "../model/pool/choice.ts";
import type { Machine } from "../model/pool/machine.ts";
import type { PoolPlan } from "../model/pool/pool-plan.ts";
import { formatInstant } from "../model/text/instant.ts";
import type { PlanView } from "../state/planning/what-if.ts";
import { demandOf } from "./demand.ts";
import { decideFates, type Fate } from "./fate.ts";

/** Why a paid machine without work is still there, and how to end that. */
interface Stay {
  readonly reason: string;
  readonly cure: string;
  readonly isFault?: true;
}

/** A finding for each paid machine that has had no job for its pool's idle time, or that its provider does not delete. */
export function explainStays(view: PlanView, now: number): ReadonlyMap<NodeId, Finding> {
  const { plans, machines } = view.cloud;
  const isOverdue = ({ pool, unusedSince = now, deleteRefusal }: Machine): boolean =>
    deleteRefusal !== undefined || now - unusedSince > (plans.get(pool)?.idleSeconds ?? 0) * 1_000;
  const findings = new Map<NodeId, Finding>();
  if (!machines.values().some(isOverdue)) return findings;
  for (const { plan, machine, fate } of decideFates(view, demandOf(view, now), now)) {
    const stay = isOverdue(machine) ? describeFate(plan, machine, fate) : null;
    if (stay === null) continue;
    const price = machinePrice(plan, machine);
    findings.set(machine.name, {
      grade: stay.isFault ? "warning" : "note",
      what: `machine ${machine.name} stays without a job: ${stay.reason}`,
      why: price === null ? "it is still paid for" : `it costs ${price.toFixed(2)} an hour`,
      cure: stay.cure,
    });
  }
  return findings;
}

function describeFate(plan: PoolPlan, machine: Machine, fate: Fate): Stay | null {
  const { pool } = plan;
  switch (fate.kind) {
    case "works":
    case "joins":
    case "goes":
      return null;
    case "paused":
      return { reason: "its pool is paused since a restore", cure: `gpumesh pool resume ${pool}` };
    case "votes":
      return { reason: "it may vote", cure: `gpumesh mesh demote ${machine.name}` };
    case "awaited":
      return {
        reason: `job ${fate.job} waits to start on it`,
        cure: `wait, or run: gpumesh job hold ${fate.job}`,
      };
    case "holds":
      return {
        reason: `job ${fate.job} needs it for its checkpoint, inputs or export`,
        cure: `let a permanent node take them; or, to lose them with the pool: gpumesh pool delete ${pool} --now`,
      };
    case "evacuates":
      return {
        reason: "it has the last copies of files",
        cure: `let a permanent node take them; or, to lose them with the pool: gpumesh pool delete ${pool} --now`,
      };
    case "minimum": {
      const kind = machine.spot ? "spot" : "dedicated";
      const { least, most } = plan[kind];
      return {
        reason: `its pool's minimum size is ${least}`,
        cure: `gpumesh pool autoscale ${pool} --${kind} 0-${most}`,
      };
    }
    case "idles":
      return {
        reason: `it waits for jobs until ${formatInstant(fate.until)}`,
        cure: `wait, or run: gpumesh pool drain ${pool}`,
      };
    case "givenUp":
      return describeDeletion(plan, machine);
  }
}

function describeDeletion(plan: PoolPlan, { choice, deleteRefusal }: Machine): Stay {
  const { provider, trouble } = plan;
  // A trouble with `at` is a refused order.
  const outage = trouble?.at === undefined ? trouble?.message : undefined;
  const fault = outage ?? planFor(plan, choice).listFailure ?? deleteRefusal;
  const byHand = "delete it with the cloud's own tools";
  return fault === undefined
    ? { reason: `${provider} has yet to confirm its deletion`, cure: `wait, or ${byHand}` }
    : {
        reason: `${provider} cannot delete it (${fault})`,
        cure: `fix the cause, or ${byHand}`,
        isFault: true,
      };
}
