import type { Finding } from "../../../model/node/finding.ts";
import { isShortage, listChoices, recentTrouble } from "../../../model/pool/choice.ts";
import { describeIdleCost, describeTrouble } from "../supply.ts";
import type { Examined } from "./outcomes.ts";

/** The pools whose jobs wait because the provider has too few machines. */
export function idleMachineFindings({ view, visibility, now }: Examined): readonly Finding[] {
  const waiting = new Set(
    [...view.jobClasses()]
      .flatMap((jobs) => [...Iterator.from(jobs.jobs()).take(1)])
      .map(({ spec }) => spec.pool),
  );
  return [...view.cloud.plans.values()].flatMap((plan): Finding | [] => {
    const { pool } = plan;
    if (!visibility.showsPool(pool)) return [];
    const why = describeIdleCost(view, plan, now) || "jobs wait for machines";
    if (waiting.has(pool) && listChoices(plan).some((chosen) => isShortage(recentTrouble(chosen, now))))
      return {
        grade: "warning",
        what: describeTrouble(plan, now),
        why,
        cure: `give the pool more zones or sizes: gpumesh pool update ${pool} --choice zone=A --choice zone=B`,
      };
    return [];
  });
}
