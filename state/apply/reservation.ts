import type { ApplyResult } from "../../model/command.ts";
import type { ReleaseNodes, ReserveNodes, TurnReservation } from "../../model/node/drain-command.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { describeReservation } from "../../model/node/reservation.ts";
import { changeAll } from "./drain.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { turnsAt } from "../reservation.ts";
import type { State } from "../state.ts";

/** A node has one reservation at a time. Only a reservation for the same users can replace it. */
export function reserveNodes(state: State, command: ReserveNodes): ApplyResult {
  const { at, requestId, nodes, forWhom, from, until, by, reason } = command;
  return once(state, requestId, () => {
    for (const id of nodes) {
      const { reservation } = state.nodes.get(id) ?? {};
      if (reservation === undefined || reservation.until <= at) continue;
      if (reservation.forWhom.join() === forWhom.join()) continue;
      const next = `to release it: gpumesh node release ${id}`;
      return refused("already-exists", `node ${id} is reserved ${describeReservation(reservation)}; ${next}`);
    }
    const reservation = { forWhom, from, until, hasBegun: false, by, reason };
    return changeAll(state, nodes, (node) => ({ ...node, reservation }));
  });
}

export function releaseNodes(state: State, { requestId, nodes }: ReleaseNodes): ApplyResult {
  return once(state, requestId, () => changeAll(state, nodes, released));
}

/** Begins the node's reservation, or ends it. */
export function turnReservation(state: State, { at, node: id }: TurnReservation): ApplyResult {
  const node = state.nodes.get(id);
  if (node?.reservation === undefined) return stale(`node ${id} is not reserved`);
  const { reservation, placeable } = node;
  if (turnsAt(node) > at) return stale(`node ${id} is reserved ${describeReservation(reservation)}`);
  const begun = { ...node, placeable: placeable + 1, reservation: { ...reservation, hasBegun: true } };
  state.putNode(reservation.until > at ? begun : released(node));
  return APPLIED;
}

function released(node: NodeRecord): NodeRecord {
  const { reservation: _, ...others } = node;
  return others;
}
