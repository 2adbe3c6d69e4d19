import type { NodeRecord } from "../model/node/node.ts";
import type { PoolPlan } from "../model/pool/pool-plan.ts";

/**
 * The members whose drain has no scope, and counts as their pool's. Format 9 stores no scope, but a pool's drain left no
 * node out, and gave the same time and reason to all that had no drain. In doubt, a drain is the node's own.
 */
export function guessDrainedWithPool(
  members: readonly NodeRecord[],
  plan: PoolPlan | undefined,
): readonly NodeRecord[] {
  const isWhole =
    plan === undefined ? members.every(({ drain }) => drain !== null) : plan.drained !== undefined;
  if (!isWhole) return [];
  // A second drain of the pool renews the plan's time, but not the nodes'.
  const latest = plan?.drained?.since ?? Infinity;
  const since = members.reduce(
    (newest, { drain }) => (drain === null || drain.since > latest ? newest : Math.max(newest, drain.since)),
    0,
  );
  const together = members.filter(({ drain }) => drain?.since === since && drain.scope === undefined);
  // A node's own drain during its pool's keeps the time, and changes the reason.
  const [most = [], next = []] = Map.groupBy(together, ({ drain }) => `${drain?.by}:${drain?.reason}`)
    .values()
    .toArray()
    .toSorted((a, b) => b.length - a.length);
  // A pool's drain with a reason gave it to all nodes.
  const reason = plan?.drained?.reason ?? "";
  if (most.length === next.length || (reason !== "" && reason !== most[0]?.drain?.reason)) return [];
  return most.length > 1 || since === latest ? most : [];
}
