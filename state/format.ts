import type { State } from "./state.ts";
import type { StateView } from "./state-view.ts";

/** The format in force. Every node of the mesh understands it. */
export function formatOf({ mesh }: Pick<StateView, "mesh">): number {
  return mesh?.format ?? 0;
}

/**
 * Puts the newest format in force that all nodes understand. Nodes that have been lost for longer than
 * `voterReplaceAfterMs` do not count. A node that is away for a shorter time must be able to return with the version
 * that it had. The format never falls.
 */
export function raiseFormat(state: State, at: number): void {
  const replaceAfterMs = state.mesh?.voterReplaceAfterMs ?? Infinity;
  let common = Infinity;
  for (const { state: standing, facts } of state.nodes.values()) {
    if (standing.kind === "joining") continue;
    if (standing.kind === "lost" && at - standing.since > replaceAfterMs) continue;
    common = Math.min(common, facts?.format ?? 0);
    if (common <= formatOf(state)) return;
  }
  const { mesh } = state;
  if (mesh === null || common === Infinity) return;
  state.setMesh({ ...mesh, format: common });
}
