import { machineNumber } from "../../model/pool/machine.ts";
import type { StateView } from "../state-view.ts";

/** The broken invariant of the machines that the mesh makes; null if all hold. */
export function brokenInCloud({ cloud, mesh, nodes }: StateView): string | null {
  for (const [name, { pool, state }] of cloud.machines) {
    const number = machineNumber(mesh?.id ?? "", name);
    if (!cloud.plans.has(pool))
      return `machine ${name} belongs to pool ${pool}, which the mesh does not know`;
    if (number === null || number > (mesh?.newestMachine ?? 0))
      return `machine ${name} has a name of the future`;
    const node = nodes.get(name);
    if (state.kind === "unwanted" && node !== undefined && node.leaving === undefined)
      return `machine ${name} is given up, and its node stays`;
  }
  return null;
}
