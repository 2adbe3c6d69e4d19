import { compareWithLastRelease, isTooOldToRoll, type RollingObstacle } from "../../../migration/rolling.ts";
import type { Mesh } from "../../client/client.ts";

/** Why the mesh cannot be upgraded past the last release while it runs; null if it can. */
export async function findRollingObstacle(
  mesh: Pick<Mesh, "nodes" | "status" | "pools">,
): Promise<RollingObstacle | null> {
  const nodes = (await mesh.nodes()).filter(({ state }) => state !== "lost");
  const old = nodes.filter(({ version }) => compareWithLastRelease(version) < 0);
  if (old.length > 0) return { kind: "old nodes", nodes: old.map(({ name }) => name) };
  // The format stays old for a while if the last old node was lost or removed.
  return isTooOldToRoll(await mesh.status(), await mesh.pools()) ? { kind: "old format" } : null;
}
