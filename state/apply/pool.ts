import type { ApplyResult, SetPool } from "../../model/command.ts";
import { onFileServers } from "../../model/data/file-server.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { findNodeSettings } from "../../model/pool/node-settings.ts";
import type { PoolsSettings, SetupTask } from "../../model/pool/pool.ts";
import { isPersonal } from "../../model/secrets/personal.ts";
import { kindOf, whyNotMounted } from "../nodes/node-kind.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import type { Mesh } from "../state-view.ts";
import { forgetFailures } from "../cloud/probation.ts";

/** Replaces the settings of a pool. A set-up task that has not changed is not run again. */
export function setPool(state: State, command: SetPool, index: number): ApplyResult {
  return once(state, command.requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const { pool, healthChecks, volumes, order, jobSettings, rules, replaces } = command;
    if (replaces !== undefined && replaces !== (mesh.pools?.[pool]?.version ?? 0))
      return stale(`the settings of pool ${pool} keep changing: try again`);
    const kept = new Set(mesh.secrets?.map(({ name }) => name));
    const missing = secretsOfPool(command).find((name) => !kept.has(name) || isPersonal(name));
    if (missing !== undefined)
      return refused(
        "not-found",
        `the mesh has no secret ${missing}; to create it: gpumesh secret set ${missing}`,
      );
    const before = mesh.pools?.[pool]?.setupTask ?? null;
    const setupTask = command.setupTask === null ? null : versioned(command.setupTask, before, index);
    const placed = volumes && { volumes: onFileServers(volumes, mesh.fileServers) };
    const settings = {
      version: index,
      setupTask,
      healthChecks,
      ...placed,
      ...(jobSettings && { jobSettings }),
      ...(rules && { rules }),
    };
    const pools = { ...mesh.pools, [pool]: settings };
    const queueOrders = order && { queueOrders: { ...mesh.queueOrders, [pool]: order } };
    const chosen = new Set(mesh.priorityPools);
    if (rules?.preemption !== undefined) chosen.delete(pool);
    else if (command.preemption === "priority") chosen.add(pool);
    putPools(state, { ...mesh, pools, ...queueOrders, priorityPools: [...chosen].toSorted() });
    forgetFailures(state, pool);
    return APPLIED;
  });
}

/** The secrets of the mesh that the pool's set-up task and volumes need. */
export function secretsOfPool({ setupTask, volumes = [] }: Pick<SetPool, "setupTask" | "volumes">): string[] {
  const passwords = volumes.flatMap(({ password }) => (password && "kept" in password ? password.kept : []));
  return [...(setupTask?.secrets?.map(({ kept }) => kept) ?? []), ...passwords];
}

/** Stores the mesh with its changed pools, and marks each node that does not have yet what its pool asks for. */
export function putPools(state: State, mesh: Mesh): void {
  state.setMesh(mesh);
  for (const node of state.nodes.values()) {
    const updated = withPoolReadiness(mesh.pools, node);
    if (updated.awaitsSetup !== node.awaitsSetup || updated.lacksVolumes !== node.lacksVolumes)
      state.putNode({ ...updated, placeable: node.placeable + 1 });
  }
}

function versioned(
  task: NonNullable<SetPool["setupTask"]>,
  before: SetupTask | null,
  index: number,
): SetupTask {
  const isSame =
    before?.commandLine === task.commandLine &&
    JSON.stringify([before.environment, before.secrets]) === JSON.stringify([task.environment, task.secrets]);
  return { ...task, version: isSame ? before.version : index };
}

/** The node's record, marked if it still has to run its pool's set-up task, or cannot mount the pool's volumes. */
export function withPoolReadiness(pools: PoolsSettings | undefined, node: NodeRecord): NodeRecord {
  const { awaitsSetup: _, lacksVolumes: __, ...rest } = node;
  if (node.facts === null) return rest;
  const { setup } = node.facts;
  const { setupTask = null, volumes } = findNodeSettings(pools, node) ?? {};
  const lack = whyNotMounted(kindOf(node.facts), volumes);
  return {
    ...rest,
    ...(setupTask === null || setupTask.version === setup ? {} : { awaitsSetup: true }),
    ...(lack === null ? {} : { lacksVolumes: `its pool has volumes, and it ${lack}` }),
  };
}
