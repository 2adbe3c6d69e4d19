import type { Fault } from "../../model/fault.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";

/** The faults of a job whose results could not be on as many nodes as it asks for. */
export function faultsOfCopies({ nodes }: Pick<StateView, "nodes">, { outputs }: JobSpec): readonly Fault[] {
  const keep = outputs?.keep ?? 1;
  if (keep === 1) return [];
  const count = [...nodes.values()].filter(({ leaving }) => leaving === undefined).length;
  const allowed = `at most ${count}, the number of nodes in the mesh`;
  return keep <= count ? [] : [{ path: "outputs.keep", found: String(keep), allowed }];
}
