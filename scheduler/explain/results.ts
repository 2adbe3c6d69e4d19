import type { Fault } from "../../model/fault.ts";
import { supports } from "../../model/format.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";

/** The faults of a job whose results could not be on as many nodes as it asks for. */
export function faultsOfCopies(
  { mesh, nodes }: Pick<StateView, "mesh" | "nodes">,
  { outputs }: JobSpec,
): readonly Fault[] {
  const keep = outputs?.keep ?? 1;
  const fault = (allowed: string): readonly Fault[] => [
    { path: "outputs.keep", found: String(keep), allowed },
  ];
  if (keep === 1) return [];
  if (!supports({ mesh }, "keptResults")) return fault("1 until all nodes have this version of gpumesh");
  const count = [...nodes.values()].filter(({ leaving }) => leaving === undefined).length;
  return keep <= count ? [] : fault(`at most ${count}, the number of nodes in the mesh`);
}
