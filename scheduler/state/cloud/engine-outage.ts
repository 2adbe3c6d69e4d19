import { supports } from "../../model/format.ts";
import type { NodeId } from "../../model/ids.ts";
import type { Machine } from "../../model/pool/machine.ts";
import type { State } from "../state.ts";

/** Records that a machine's container engine is down, or with undefined that it works. Does nothing for other nodes. */
export function noteEngineOutage(state: State, name: NodeId, engineOutage: Machine["engineOutage"]): void {
  const known = state.cloud.machines.get(name);
  if (known === undefined || !supports(state, "engineOutages")) return;
  const { engineOutage: before, ...machine } = known;
  if (before === engineOutage) return;
  state.cloud.put({ kind: "machine", machine: { ...machine, ...(engineOutage && { engineOutage }) } });
}
