import type { NodeRecord } from "../model/node/node.ts";
import type { PoolPlan } from "../model/pool/pool-plan.ts";

/**
 * The `since` by which a drain without a scope counts as its pool's; undefined if none does. Format 9 stores no scope, but
 * a pool's drain left no node out, and gave those without a drain the same time.
 */
export function guessPoolDrainTime(
  members: readonly NodeRecord[],
  plan: PoolPlan | undefined,
): number | undefined {
  if (plan !== undefined) return plan.drained?.since;
  if (members.some(({ drain }) => drain === null)) return undefined;
  return members.reduce((latest, { drain }) => Math.max(latest, drain?.since ?? 0), 0);
}
