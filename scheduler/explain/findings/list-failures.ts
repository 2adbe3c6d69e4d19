import type { Finding } from "../../../model/node/finding.ts";
import { listChoices } from "../../../model/pool/choice.ts";
import type { Examined } from "./outcomes.ts";

/** The places that a provider cannot list, while it lists others. */
export function listFailureFindings({ view, visibility }: Examined): readonly Finding[] {
  const { plans, machines } = view.cloud;
  const places = [...plans.values()].filter(({ pool }) => visibility.showsPool(pool)).flatMap(listChoices);
  return places.flatMap(({ pool, provider, choice, listFailure, leaving }): Finding | [] => {
    if (listFailure === undefined) return [];
    const hasMachines = machines.values().some((one) => one.pool === pool && one.choice === choice?.name);
    const forget = hasMachines ? "gpumesh node remove NAME --now for each of its machines, then " : "";
    const drop =
      choice && !leaving
        ? `gpumesh pool update ${pool} with the other choices`
        : `gpumesh pool delete ${pool}`;
    return {
      grade: "warning",
      what: `pool ${pool} cannot list its machines${choice ? ` with ${choice.name}` : ""} (${listFailure})`,
      why: "nothing is ordered or deleted there",
      cure: `gpumesh provider check ${provider}; if that place is gone: ${forget}${drop}`,
    };
  });
}
