import type { NodeRecord } from "../node/node.ts";
import type { PoolSettings, PoolsSettings } from "./pool.ts";

const NONE: PoolSettings = { version: 0, setupTask: null, healthChecks: [] };

/**
 * The settings that the node follows; undefined if it has never had any. A move counts as a new version of them, for
 * this node alone. So it drops the checks of its old pool, and runs the set-up task even if it once ran that version.
 */
export function findNodeSettings(
  pools: PoolsSettings | undefined,
  { facts, moved }: Pick<NodeRecord, "facts" | "moved">,
): PoolSettings | undefined {
  const settings = facts === null ? undefined : pools?.[facts.pool];
  if (moved === undefined) return settings;
  const renew = <Part extends { readonly version: number }>(part: Part): Part => ({
    ...part,
    version: Math.max(part.version, moved.index),
  });
  const renewed = renew(settings ?? NONE);
  return { ...renewed, setupTask: renewed.setupTask && renew(renewed.setupTask) };
}
