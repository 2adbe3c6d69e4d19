import { status } from "@grpc/grpc-js";
import { parsePoolFile } from "../../../scheduler/jobfile/pool-file.ts";
import { faultsOfFileServers } from "../../../scheduler/explain/file-servers.ts";
import { poolId, type PoolId } from "../../../scheduler/model/ids.ts";
import { describeLimits, lookUpDefaults } from "../../../scheduler/model/pool/pool-rules.ts";
import { orderOf } from "../../../scheduler/model/queueing/need.ts";
import { isReady, type NodeRecord } from "../../../scheduler/model/node/node.ts";
import type { ListPoolsReply } from "../../../proto/gen/gpumesh/v1/ListPoolsReply.ts";
import type { ListPoolsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListPoolsRequest.ts";
import type { SetPoolReply } from "../../../proto/gen/gpumesh/v1/SetPoolReply.ts";
import type { SetPoolRequest__Output } from "../../../proto/gen/gpumesh/v1/SetPoolRequest.ts";
import { findS3Setting } from "../../../scheduler/model/job/volume.ts";
import { allowsIdentity, identityFault } from "../../../scheduler/model/pool/cloud-identity.ts";
import { hasMeshRole, seenBy, type Principal } from "../../../scheduler/model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { ApiContext } from "../api-context.ts";
import { joinWarnings } from "../jobs/warnings.ts";
import { warnOfVariable } from "../../../scheduler/model/job/bucket-advice.ts";
import { presentPlan } from "./plan-calls.ts";
import { checkName, checkRequestId, freshStore, needSupport, resultOf, storeOf } from "../api-context.ts";
import { gpuIndexesOn } from "../../../scheduler/state/nodes/held-gpus.ts";
import { feasibility } from "../../../scheduler/explain/feasibility.ts";
import { findDefaultAt } from "../../../scheduler/explain/pool-defaults.ts";
import { faultsOfCopies } from "../../../scheduler/explain/results.ts";
import { parseJobDocument } from "../../../scheduler/jobfile/parse-job-file.ts";
import { toJobSpec } from "../../../scheduler/jobfile/to-job-spec.ts";
import { describeFault } from "../../../scheduler/model/fault.ts";
import type { StateView } from "../../../scheduler/state/state-view.ts";
import { Visibility } from "../../../scheduler/state/visibility.ts";
import { presentBusyGpus } from "./busy-gpus.ts";

export async function setPool(
  context: ApiContext,
  { requestId, pool, poolFile }: SetPoolRequest__Output,
  user: Principal,
): Promise<SetPoolReply> {
  checkRequestId(requestId);
  checkName(pool);
  const parsed = parsePoolFile(poolFile);
  if (parsed.kind === "faults") return { faults: [...parsed.faults] };
  const { kind: _, warning: ofFile, ...settings } = parsed;
  if (settings.volumes !== undefined) needSupport(context, "volumes", "mount volumes");
  if (settings.order !== undefined) needSupport(context, "queueOrder", "choose the order of a queue");
  if (settings.jobSettings?.gpuIds !== undefined) needSupport(context, "gpuNumbers", "apply a pool's gpuIds");
  if (settings.jobSettings !== undefined)
    needSupport(context, "poolSettings", `apply a pool's ${Object.keys(settings.jobSettings).join(", ")}`);
  if (settings.rules?.preemption !== undefined)
    needSupport(context, "fairPreemption", "apply preemption: fair");
  if (settings.rules !== undefined) needSupport(context, "poolRules", "apply a pool's defaults and limits");
  const { mesh } = storeOf(context).view();
  const hasIdentity = settings.jobSettings?.cloudIdentity === true;
  if (hasIdentity || settings.volumes?.some(({ kind }) => kind === "gcs"))
    needSupport(context, "buckets", "use gs:// or a cloud identity");
  const storage = [...(settings.volumes ?? []), settings.rules?.defaults["export"] ?? {}];
  const s3Setting = storage.map(findS3Setting).find(Boolean);
  if (s3Setting !== undefined) needSupport(context, "s3Settings", `apply a bucket's ${s3Setting}`);
  if (hasIdentity && !allowsIdentity(mesh, pool) && !hasMeshRole(user, "owner"))
    throw new CallError(status.PERMISSION_DENIED, "only an owner can turn on cloudIdentity");
  if (!hasIdentity && settings.volumes?.some(({ identity }) => identity))
    return { faults: [identityFault(pool)] };
  const missing = faultsOfFileServers(storeOf(context).view(), settings);
  if (missing.length > 0) return { faults: [...missing] };
  await resultOf(
    storeOf(context).propose({
      kind: "setPool",
      at: context.now(),
      requestId,
      pool: poolId(pool),
      ...settings,
    }),
  );
  const impossible = describeImpossibleDefaults(storeOf(context).view(), pool);
  const warning = joinWarnings(ofFile, impossible, ...(settings.volumes ?? []).map(warnOfVariable));
  return { faults: [], ...(warning && { warning }) };
}

/** They are no faults, because larger nodes may join later. */
function describeImpossibleDefaults(view: StateView, pool: string): string | undefined {
  const plain = parseJobDocument({ command: "true", pool }, lookUpDefaults(view.mesh));
  if (plain.kind === "faults") return undefined;
  const spec = toJobSpec(plain.job);
  const faults = [...feasibility(view, spec), ...faultsOfCopies(view, spec)].flatMap((fault) => {
    const name = findDefaultAt(spec, fault);
    return name === undefined ? [] : describeFault({ ...fault, path: `defaults.${name}` });
  });
  return faults.length === 0 ? undefined : `jobs that take these defaults are refused: ${faults.join("; ")}`;
}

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
        const fair = settings?.rules?.preemption;
        const busyGpus = presentBusyGpus(active.get(name) ?? [], visibility, context.now());
        return {
          name,
          nodes: own.length,
          ready: own.filter(isReady).length,
          gpus: own.reduce((sum, { facts }) => sum + (facts?.inventory.gpus.length ?? 0), 0),
          gpusUsed: own.reduce((sum, node) => sum + gpusUsed(node), 0),
          setupTask: settings?.setupTask?.commandLine ?? "",
          healthChecks: (settings?.healthChecks ?? []).map((check) => check.name),
          volumes: (settings?.volumes ?? []).map(({ path }) => path),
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
