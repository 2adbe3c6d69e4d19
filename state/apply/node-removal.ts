import { releaseIfReported } from "../artifacts/awaited-reports.ts";
import type { ApplyResult } from "../../model/command.ts";
import { indexesOf, indexSet } from "../../model/index-set.ts";
import type { ForgetNode, RemoveNode } from "../../model/node/membership-command.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { standing } from "../../model/node/witnesses.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { State } from "../state.ts";

/**
 * Begins the removal of a node. Its gangs end as on a drained node whose deadline has passed, and start elsewhere. The
 * leader replaces it as a voter and as a witness.
 */
export function removeNode(state: State, { node: id, requestId, by, at, atOnce }: RemoveNode): ApplyResult {
  return once(state, requestId, () => {
    const node = state.nodes.get(id);
    if (node === undefined) return refused("not-found", `no node is named ${id}`);
    const stays = (other: NodeRecord): boolean =>
      other !== node &&
      other.state.kind === "ready" &&
      other.leftBehindAt === null &&
      other.leaving === undefined;
    if (![...state.nodes.values()].some(stays))
      return refused(
        "impossible",
        `cannot remove ${id}: no other node is ready. Join or start another node first; to shut down the whole mesh, stop its daemons and remove their data folders`,
      );
    beginLeaving(state, node, { at, by, atOnce, holdsArtifacts: true });
    return APPLIED;
  });
}

export function beginLeaving(
  state: State,
  node: NodeRecord,
  {
    at,
    by,
    atOnce,
    holdsArtifacts,
  }: Pick<RemoveNode, "at" | "by"> & {
    readonly atOnce?: true | undefined;
    readonly holdsArtifacts?: boolean;
  },
): void {
  const { since, by: first } = node.leaving ?? { since: at, by };
  state.putNode({
    ...node,
    placeable: node.placeable + 1,
    drain: { since, by: first, reason: "it leaves the mesh", deadline: since },
    leaving: {
      since,
      by: first,
      ...((atOnce ?? node.leaving?.atOnce) && { atOnce: true }),
      ...((node.leaving?.holdsArtifacts ?? (node.leaving === undefined && holdsArtifacts)) && {
        holdsArtifacts: true,
      }),
    },
  });
}

/**
 * Ends the removal. Another machine may then join under the name. So no node may rely on a witness of that name, whose
 * answers could come from either machine.
 */
export function forgetNode(state: State, { node: id }: ForgetNode): ApplyResult {
  const { mesh } = state;
  const node = state.nodes.get(id);
  if (mesh === null || node?.leaving === undefined) return stale(`node ${id} does not leave the mesh`);
  const [held] = state.allocationsOf(id);
  if (held !== undefined) return stale(`job ${held.job} may still run on node ${id}`);
  if (node.leaving.holdsArtifacts) return stale(`node ${id} may still hold artifacts`);
  if (standing(mesh.witnesses).some(({ members }) => members.includes(id)))
    return stale(`node ${id} is still a witness`);
  const { numbers = [], names = [] } = mesh.removed ?? {};
  const all = [...indexesOf(numbers), node.number].toSorted((a, b) => a - b);
  state.setMesh({
    ...mesh,
    removed: { numbers: indexSet(all), names: node.numbered ? names : [...names, id] },
  });
  state.removeNode(id);
  if (node.owesReport) releaseIfReported(state);
  return APPLIED;
}
