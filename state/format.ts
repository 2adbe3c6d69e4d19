import { supports } from "../model/format.ts";
import type { QueueOrders } from "../model/queueing/need.ts";
import { recordAllHolders } from "./artifacts/record-holders.ts";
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
  const raised = { format: common };
  const isUpgrade = !supports(state, "queueOrder") && supports(raised, "queueOrder") && !isNew(state);
  // Every release has a format, so a mesh without one is new.
  const defaults = formatOf(state) === 0 && supports(raised, "userIsolation") && { userIsolation: true };
  if (!supports(state, "deletionGate") && supports(raised, "deletionGate")) recordAllHolders(state, at);
  state.setMesh({
    ...mesh,
    format: common,
    ...defaults,
    ...(isUpgrade ? { queueOrders: keptOrders(state) } : {}),
  });
}

function isNew(state: State): boolean {
  return formatOf(state) === 0 && state.nodes.size <= 1 && state.newestJob === 0;
}

/** Before format 2, all pools served their queue in the order of arrival. They go on so. */
function keptOrders({ nodes, mesh }: State): QueueOrders {
  const pools = [
    ...[...nodes.values()].flatMap(({ facts }) => facts?.pool ?? []),
    ...Object.keys(mesh?.pools ?? {}),
  ];

  return Object.fromEntries(pools.toSorted().map((pool) => [pool, "arrival"]));
}
