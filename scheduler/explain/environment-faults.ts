import type { Fault } from "../model/fault.ts";
import type { JobSpec } from "../model/job/job.ts";
import { whyNotInEnvironment } from "../model/job/uploaded-environment.ts";
import { kindOf, suits } from "../state/nodes/node-kind.ts";
import type { StateView } from "../state/state-view.ts";

/** A fault if the job could be placed on a node that cannot use its uploaded environment. */
export function environmentFaults({ nodes }: Pick<StateView, "nodes">, spec: JobSpec): readonly Fault[] {
  if (spec.uploadedEnvironment === undefined) return [];
  const { alternatives = [spec] } = spec;
  for (const { id, facts, state } of nodes.values()) {
    if (facts === null || state.kind === "lost") continue;
    const why = whyNotInEnvironment(spec, facts);
    if (why === null || !alternatives.some((one) => one.pool === facts.pool && suits(kindOf(facts), one)))
      continue;
    const allowed = "another pool, or --setup 'pip install -r requirements.txt' instead";
    return [{ path: "--upload-env", found: `node ${id}, which ${why}`, allowed }];
  }
  return [];
}
