import { existsSync } from "node:fs";
import { chmod, mkdtemp, rmdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Mesh } from "../../../client/client.ts";

/** The limit of one FindFolder call. */
const NODES_ASKED_MAX = 64;
const NODES_NAMED_MAX = 3;

/** The pools in which a job may run, and its user there; empty if each node decides. */
export interface JobNodes {
  readonly pools: readonly string[];
  readonly runAs: string;
}

/** Says which of the job's nodes lack the folder; null if none does. In a large pool it asks an even sample. */
export async function whyMissing(
  mesh: Mesh,
  { pools, runAs }: JobNodes,
  folder: string,
): Promise<string | null> {
  const nodes = await mesh.nodes();
  const names = nodes
    .filter(({ state, pool }) => state !== "lost" && pools.includes(pool))
    .map(({ name }) => name);
  const step = Math.max(1, names.length / NODES_ASKED_MAX);
  const asked = names.filter((_, nth) => Math.floor(nth / step) !== Math.floor((nth - 1) / step));
  const lacking = await mesh.nodesWithout(folder, asked.slice(0, NODES_ASKED_MAX), { runAs });
  if (lacking.length === 0) return null;
  return `${lacking.slice(0, NODES_NAMED_MAX).join(", ")} ${lacking.length === 1 ? "does" : "do"} not have ${folder}`;
}

/**
 * Whether every node of the job sees this machine's `path`, and lets the job write there. A folder of the same name
 * proves nothing, so the nodes must find a new one with a random name. Lost nodes and future machines cannot be asked.
 */
export async function isShared(mesh: Mesh, { pools, runAs }: JobNodes, path: string): Promise<boolean> {
  const [allPools, allNodes] = await Promise.all([mesh.pools(), mesh.nodes()]);
  const nodes = allNodes.filter(({ pool }) => pools.includes(pool));
  const makesMachines = allPools.some(({ name, plan }) => pools.includes(name) && plan !== null);
  if (makesMachines || nodes.length === 0 || nodes.some(({ state }) => state === "lost")) return false;
  let parent = path;
  while (!existsSync(parent)) parent = dirname(parent);
  const probe = await mkdtemp(join(parent, ".gpumesh-probe-")).catch(() => null);
  if (probe === null) return false;
  try {
    // Nodes tell only whether the job's user may enter. So only those may enter who may write to the parent.
    const { mode } = await stat(parent);
    // Some file systems have no modes.
    await chmod(probe, 0o700 | ((mode & 0o022) >> 1)).catch(() => undefined);
    for (let first = 0; first < nodes.length; first += NODES_ASKED_MAX) {
      const names = nodes.slice(first, first + NODES_ASKED_MAX).map(({ name }) => name);
      if ((await mesh.nodesWithout(probe, names, { runAs })).length > 0) return false;
    }
    return true;
  } finally {
    await rmdir(probe);
  }
}
