import type { Finding } from "../../model/node/finding.ts";
import { isShortage, listChoices, recentTrouble } from "../../model/pool/choice.ts";
import { describeIdleCost, describeTrouble } from "../supply.ts";
import type { Examined } from "./outcomes.ts";

/** The pools that pay for machines without jobs, or whose provider has too few. */
export function idleMachineFindings({ view, visibility, now }: Examined): readonly Finding[] {
  const waiting = new Set(
    [...view.jobClasses()]
      .flatMap((jobs) => [...Iterator.from(jobs.jobs()).take(1)])
      .map(({ spec }) => spec.pool),
  );
  return [...view.cloud.plans.values()].flatMap((plan): Finding | [] => {
    const { pool, idleSeconds } = plan;
    if (!visibility.showsPool(pool)) return [];
    const why = describeIdleCost(view, plan, now) || "jobs wait for machines";
    if (waiting.has(pool) && listChoices(plan).some((chosen) => isShortage(recentTrouble(chosen, now))))
      return {
        grade: "warning",
        what: describeTrouble(plan, now),
        why,
        cure: `give the pool more zones or sizes: gpumesh pool update ${pool} --choice zone=A --choice zone=B`,
      };
    const isKept = view.cloud.machines
      .values()
      .some(
        (one) =>
          one.pool === pool &&
          one.state.kind === "joined" &&
          now - Math.max(one.state.since, one.unusedSince ?? now) > idleSeconds * 1_000,
      );
    return isKept
      ? {
          grade: "note",
          what: `pool ${pool} keeps machines that have no job`,
          why,
          cure: `for the reason: gpumesh pool plan ${pool}`,
        }
      : [];
  });
}
