import { given } from "../../model/defined.ts";
import { planFor, recentTrouble } from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import type { PoolPlan, Trouble } from "../../model/pool/pool-plan.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { PoolId } from "../../model/ids.ts";

/** Only a first passing failure is worth waiting out. */
function isPersistent(trouble: Trouble | undefined): boolean {
  return trouble !== undefined && (trouble.kind !== "passing" || trouble.times > 1);
}

/** Whether the provider refuses further machines like this one. */
export function isInShortage(plan: PoolPlan, { choice }: Pick<Machine, "choice">, now: number): boolean {
  const trouble = recentTrouble(planFor(plan, choice), now);
  return trouble?.at !== undefined && isPersistent(trouble);
}

/** Whether the machine was ordered for a gang whose other machines the provider has refused, and has not served it since. */
export function isPartOfRefusedGang({ jobs }: PlanView, plan: PoolPlan, machine: Machine): boolean {
  const { name, choice, probation, askedAt = 0 } = machine;
  const { trouble } = planFor(plan, choice);
  const job = given(probation?.job, (id) => jobs.get(id));
  return (
    isPersistent(trouble) &&
    (trouble?.at ?? -1) >= askedAt &&
    job?.history.at(-1)?.nodes.includes(name) !== true &&
    job !== undefined
  );
}

/** How long the machine stays without a job. By default, a part of a refused gang goes at once, even before it has booted. */
export function idleLimitSeconds(
  view: PlanView,
  plan: PoolPlan,
  machine: Machine,
  { withGangs }: { readonly withGangs: ReadonlySet<PoolId> },
  now: number,
): number {
  const { gangWaitSeconds = 0, idleSeconds, pool } = plan;
  if (gangWaitSeconds > 0 && withGangs.has(pool) && isInShortage(plan, machine, now)) return gangWaitSeconds;
  return isPartOfRefusedGang(view, plan, machine) ? 0 : idleSeconds;
}
