import { poolId, type PoolId } from "../../../model/ids.ts";
import { describeLimits, fairPreemptionOf } from "../../../model/pool/pool-rules.ts";
import { orderOf } from "../../../model/queueing/need.ts";
import { conditionOf } from "../../../model/node/node-condition.ts";
import type { NodeRecord } from "../../../model/node/node.ts";
import type { ListPoolsReply } from "../../../proto/gen/gpumesh/v1/ListPoolsReply.ts";
import type { ListPoolsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListPoolsRequest.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { findPoolDrain } from "../nodes/pool-drain.ts";
import { presentPlan } from "./plan-calls.ts";
import { gpuIndexesOn } from "../../../state/nodes/held-gpus.ts";
import { Visibility } from "../../../state/visibility.ts";
import { listPoolVariables } from "../../../scheduler/admission/references.ts";
import { presentBusyGpus } from "./busy-gpus.ts";

/** Lists the pools that have nodes, settings or a plan. */
export async function listPools(
  context: ApiContext,
  _request: ListPoolsRequest__Output,
  user: Principal,
): Promise<ListPoolsReply> {
  const view = (await freshStore(context)).view();
  const { mesh, nodes, cloud } = view;
  const stays = context.explainStays(view, context.now());
  const isSeen = seenBy(user);
  const visibility = Visibility.forUser(view, user);
  const active = Map.groupBy(view.activeJobs(), ({ spec }) => spec.pool);
  const members = new Map<PoolId, NodeRecord[]>();
  for (const name of [...Object.keys(mesh?.pools ?? {}), ...cloud.plans.keys()])
    members.set(poolId(name), []);
  for (const [name, own] of Map.groupBy(nodes.values(), ({ facts }) => facts?.pool))
    if (name !== undefined) members.set(name, own);
  const gpusUsed = (node: NodeRecord): number =>
    gpuIndexesOn(
      node,
      view.allocationsOf(node.id).flatMap(({ gpus }) => gpus),
    ).length;
  return {
    pools: [...members]
      .filter(([name]) => isSeen(cloud.plans.get(name)?.workspace))
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, own]) => {
        const settings = mesh?.pools?.[name];
        const fair = fairPreemptionOf(mesh, name);
        const busyGpus = presentBusyGpus(active.get(name) ?? [], visibility, context.now());
        return {
          name,
          nodes: own.length,
          ready: own.filter((node) => conditionOf(node, false).state === "idle").length,
          gpus: own.reduce((sum, { facts }) => sum + (facts?.inventory.gpus.length ?? 0), 0),
          gpusUsed: own.reduce((sum, node) => sum + gpusUsed(node), 0),
          setupTask: settings?.setupTask?.commandLine ?? "",
          healthChecks: (settings?.healthChecks ?? []).map((check) => check.name),
          volumes: (settings?.volumes ?? []).map(({ path }) => path),
          variables: [...listPoolVariables(mesh, name)],
          expandsSecrets: true,
          drained: findPoolDrain(own, cloud.plans.get(name)).isDrained,
          order: orderOf(mesh, name),
          ...(settings?.rules && {
            defaultsJson: JSON.stringify(settings.rules.defaults),
            limits: describeLimits(settings.rules.limits),
          }),
          ...(fair && { preemption: "fair", minRunSeconds: fair.minRunSeconds }),
          ...(busyGpus && { busyGpus }),
          ...presentPlan(cloud.plans.get(name), cloud.machines.values(), stays, context.now()),
        };
      }),
  };
}
