import { describeMissingTools } from "../../../model/job/needed-tools.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { listChoices } from "../../../model/pool/choice.ts";
import type { Examined } from "./outcomes.ts";

/** The pools whose new machines have lacked a program that a job needs. */
export function missingToolFindings({ view, visibility }: Examined): readonly Finding[] {
  const plans = [...view.cloud.plans.values()].filter(({ pool }) => visibility.showsPool(pool));
  return plans.flatMap(listChoices).flatMap(({ pool, choice, missingTools }): Finding | [] => {
    if (missingTools === undefined) return [];
    const machine = choice ? `machine with ${choice.name}` : "machine";
    return {
      grade: "warning",
      what: `pool ${pool} got a ${machine} that lacks a program (it ${describeMissingTools(missingTools)})`,
      why: "jobs that need the program get no such machines",
      cure: `add it to the pool's image or setup task, or try again: gpumesh pool resume ${pool}`,
    };
  });
}
