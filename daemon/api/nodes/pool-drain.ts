import { guessDrainedWithPool } from "../../../migration/drain-scope.ts";
import type { Drain, NodeRecord } from "../../../model/node/node.ts";
import type { PoolPlan } from "../../../model/pool/pool-plan.ts";

/** The drains in a pool, by their origin. */
export interface PoolDrain {
  /** A resume of the pool has a drain to end. */
  readonly isDrained: boolean;
  /** The nodes that a drain or a resume of the pool can change. */
  readonly members: readonly NodeRecord[];
  /** The members whose drain is not the pool's. */
  readonly drainedAlone: readonly DrainedNode[];
  readonly drainedWithPool: readonly DrainedNode[];
}

export type DrainedNode = NodeRecord & { readonly drain: Drain };

/** @param nodes all nodes of the pool */
export function findPoolDrain(nodes: readonly NodeRecord[], plan: PoolPlan | undefined): PoolDrain {
  const members = nodes.filter(({ leaving, leftBehindAt }) => !leaving && leftBehindAt === null);
  const drained = members.flatMap((node) => (node.drain === null ? [] : { ...node, drain: node.drain }));
  const guessed = new Set(guessDrainedWithPool(members, plan).map(({ id }) => id));
  const { drainedAlone = [], drainedWithPool = [] } = Object.groupBy(drained, ({ id, drain }) =>
    drain.scope === "pool" || guessed.has(id) ? "drainedWithPool" : "drainedAlone",
  );
  return {
    isDrained: plan?.drained !== undefined || drainedWithPool.length > 0,
    members,
    drainedAlone,
    drainedWithPool,
  };
}
