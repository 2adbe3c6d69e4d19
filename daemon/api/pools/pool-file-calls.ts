import { status } from "@grpc/grpc-js";
import type { EditPoolFileRequest__Output } from "../../../proto/gen/gpumesh/v1/EditPoolFileRequest.ts";
import type { GetPoolFileReply } from "../../../proto/gen/gpumesh/v1/GetPoolFileReply.ts";
import type { GetPoolFileRequest__Output } from "../../../proto/gen/gpumesh/v1/GetPoolFileRequest.ts";
import type { PoolFileChange } from "../../../proto/gen/gpumesh/v1/PoolFileChange.ts";
import type { SetPoolReply } from "../../../proto/gen/gpumesh/v1/SetPoolReply.ts";
import type { SetPoolRequest__Output } from "../../../proto/gen/gpumesh/v1/SetPoolRequest.ts";
import { feasibility } from "../../../scheduler/explain/feasibility.ts";
import { faultsOfFileServers } from "../../../scheduler/explain/file-servers.ts";
import { findDefaultAt } from "../../../scheduler/explain/pool-defaults.ts";
import { faultsOfCopies } from "../../../scheduler/explain/results.ts";
import { toShortPath } from "../../../model/job/long-names.ts";
import type { Entries } from "../../../jobfile/merge-patch.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { parseJobDocument } from "../../../jobfile/parse-job-file.ts";
import { parsePoolFile, type PoolFileSettings } from "../../../jobfile/pool-file.ts";
import { mergeSettings, SettingError } from "../../../jobfile/settings.ts";
import { resolve } from "../../../jobfile/resolve.ts";
import {
  comparePoolFiles,
  formatPoolFile,
  namePreemption,
  toPoolFile,
} from "../../../jobfile/to-pool-file.ts";
import { onFileServers } from "../../../model/data/file-server.ts";
import { defined } from "../../../model/defined.ts";
import { describeFault, type Fault } from "../../../model/fault.ts";
import { poolId, type PoolId } from "../../../model/ids.ts";
import { warnOfVariable } from "../../../model/job/bucket-advice.ts";
import { allowsIdentity, identityFault } from "../../../model/pool/cloud-identity.ts";
import { lookUpDefaults } from "../../../model/pool/pool-rules.ts";
import type { SettingChange } from "../../../model/text/setting-changes.ts";
import { hasMeshRole, type Principal } from "../../../model/users/principal.ts";
import { listPoolNames } from "../../../state/nodes/pool-names.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";
import {
  checkName,
  checkRequestId,
  freshStore,
  resultOf,
  settled,
  storeOf,
  type ApiContext,
} from "../api-context.ts";
import { joinWarnings } from "../jobs/warnings.ts";

/** A try fails only if another change of the pool has succeeded, so this many can be made at once. */
const TRIES_MAX = 100;

export function setPool(
  context: ApiContext,
  request: SetPoolRequest__Output,
  user: Principal,
): Promise<SetPoolReply> {
  return replaceFile(context, request, user, () => request.poolFile);
}

export async function editPoolFile(
  context: ApiContext,
  request: EditPoolFileRequest__Output,
  user: Principal,
): Promise<SetPoolReply> {
  return replaceFile(context, request, user, (before) => {
    try {
      // A file without `order` or `preemption` keeps the pool's, so removing one means naming its default.
      const preemption = "preemption" in before && { preemption: "fair" };
      const order = "order" in before && { order: "need" };
      const settings = request.settings.map((pair) => pair.replace(/(?<=^defaults\.).*/s, toShortPath));
      return JSON.stringify({ ...order, ...preemption, ...mergeSettings(before, settings) });
    } catch (error) {
      throw error instanceof SettingError ? new CallError(status.INVALID_ARGUMENT, error.message) : error;
    }
  });
}

export async function getPoolFile(
  context: ApiContext,
  { pool }: GetPoolFileRequest__Output,
): Promise<GetPoolFileReply> {
  const view = (await freshStore(context)).view();
  const known = listPoolNames(view);
  if (!known.includes(pool)) throw new CallError(status.NOT_FOUND, unknownName("pool", pool, known));
  return { poolFile: formatPoolFile(toPoolFile(readSettings(view, poolId(pool)))) };
}

/** @param write makes the new file from the present one. It is called again if that has changed before the commit. */
async function replaceFile(
  context: ApiContext,
  { requestId, pool: name }: Pick<SetPoolRequest__Output, "requestId" | "pool">,
  user: Principal,
  write: (before: Entries) => string,
): Promise<SetPoolReply> {
  checkRequestId(requestId);
  checkName(name);
  const [store, pool] = [await freshStore(context), poolId(name)];
  for (let tries = 1; ; tries++) {
    const view = store.view();
    if (view.answerTo(requestId)?.kind === "applied") return { faults: [] };
    const present = readSettings(view, pool);
    const before = toPoolFile(present);
    const parsed = parsePoolFile(write(before), namePreemption(present));
    if (parsed.kind === "faults") return { faults: [...parsed.faults] };
    const { kind: _, warning: ofFile, preemption, ...others } = parsed;
    const settings = { ...others, ...defined({ preemption }) };
    const faults = checkSettings(context, pool, settings, user);
    if (faults.length > 0) return { faults: [...faults] };
    const after = toPoolFile({
      ...defined({ order: view.mesh?.queueOrders?.[pool] }),
      ...settings,
      ...(settings.volumes && { volumes: onFileServers(settings.volumes, view.mesh?.fileServers) }),
    });
    const proposed = store.propose({
      kind: "setPool",
      at: context.now(),
      requestId,
      pool,
      ...settings,
      replaces: view.mesh?.pools?.[pool]?.version ?? 0,
    });
    const result = await settled(proposed);
    if (result.kind === "refused" && result.code === "stale" && tries < TRIES_MAX) continue;
    await resultOf(proposed);
    const impossible = describeImpossibleDefaults(store.view(), pool);
    const warning = joinWarnings(ofFile, impossible, ...(settings.volumes ?? []).map(warnOfVariable));
    const changes = { list: comparePoolFiles(before, after).map(presentChange) };
    return { faults: [], changes, ...(warning && { warning }) };
  }
}

function readSettings({ mesh }: StateView, pool: PoolId): Partial<PoolFileSettings> {
  const preemption = mesh?.priorityPools?.includes(pool) ? ("priority" as const) : undefined;
  return { ...mesh?.pools?.[pool], ...defined({ order: mesh?.queueOrders?.[pool], preemption }) };
}

function presentChange({ path, before, after }: SettingChange): PoolFileChange {
  return {
    path: [...path],
    ...defined({ beforeJson: JSON.stringify(before), afterJson: JSON.stringify(after) }),
  };
}

/** Throws a CallError if the user may not give the settings. */
function checkSettings(
  context: ApiContext,
  pool: PoolId,
  settings: PoolFileSettings,
  user: Principal,
): readonly Fault[] {
  const { mesh } = storeOf(context).view();
  const hasIdentity = settings.jobSettings?.cloudIdentity === true;
  if (hasIdentity && !allowsIdentity(mesh, pool) && !hasMeshRole(user, "owner"))
    throw new CallError(status.PERMISSION_DENIED, "only an owner can turn on cloudIdentity");
  if (!hasIdentity && settings.volumes?.some(({ identity }) => identity)) return [identityFault(pool)];
  return faultsOfFileServers(storeOf(context).view(), settings);
}

/** They are no faults, because larger nodes may join later. */
function describeImpossibleDefaults(view: StateView, pool: string): string | undefined {
  const plain = parseJobDocument({ command: "true", pool }, lookUpDefaults(view.mesh));
  if (plain.kind === "faults") return undefined;
  const spec = resolve(plain.job);
  const faults = [...feasibility(view, spec), ...faultsOfCopies(view, spec)].flatMap((fault) => {
    const name = findDefaultAt(spec, fault);
    return name === undefined ? [] : describeFault({ ...fault, path: `defaults.${toShortPath(name)}` });
  });
  return faults.length === 0 ? undefined : `jobs that take these defaults are refused: ${faults.join("; ")}`;
}
