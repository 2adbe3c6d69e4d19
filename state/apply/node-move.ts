import type { ApplyResult } from "../../model/command.ts";
import type { MoveNode } from "../../model/node/drain-command.ts";
import type { NodeFacts, NodeRecord } from "../../model/node/node.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { changeAll } from "./drain.ts";
import { withPoolReadiness } from "./pool.ts";

const JOBS_NAMED_MAX = 10;

/** The node keeps its drain and its reservation. Its daemon's own setting does not change. */
export function moveNode(state: State, { requestId, node: id, pool }: MoveNode, index: number): ApplyResult {
  return once(state, requestId, () => {
    const node = state.nodes.get(id);
    if (node === undefined) return refused("not-found", `no node is named ${id}`);
    const { facts } = node;
    if (facts === null)
      return refused("impossible", `node ${id} is still joining: try again once its daemon has registered`);
    if (facts.pool === pool) return APPLIED;
    const renter = state.cloud.machines.get(id)?.pool;
    if (renter !== undefined)
      return refused(
        "impossible",
        `node ${id} is a machine that pool ${renter} rents and deletes, so it stays there. To change that pool's size: gpumesh pool autoscale ${renter}`,
      );
    const jobs = state.allocationsOf(id).map(({ job }) => job);
    if (jobs.length > 0)
      return refused(
        "impossible",
        `node ${id} is not empty: it has ${jobs.length === 1 ? "job" : `${jobs.length} jobs, such as`} ${jobs.slice(0, JOBS_NAMED_MAX).join(", ")}. Drain it first: gpumesh node drain ${id}`,
      );
    const moved = { index, configured: node.moved?.configured ?? facts.pool };
    const placeable = node.placeable + 1;
    return changeAll(state, [id], () =>
      withPoolReadiness(state.mesh?.pools, { ...node, facts: { ...facts, pool }, moved, placeable }),
    );
  });
}

/** The record and the reported facts of a node that registers. A new pool in its daemon's settings ends an earlier move. */
export function applyMove(node: NodeRecord, facts: NodeFacts): readonly [NodeRecord, NodeFacts] {
  const { moved, ...unmoved } = node;
  if (node.facts === null || moved?.configured !== facts.pool) return [unmoved, facts];
  return [node, { ...facts, pool: node.facts.pool }];
}
