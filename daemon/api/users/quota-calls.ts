import { status } from "@grpc/grpc-js";
import { sharesOf } from "../../../scheduler/explain/shares.ts";
import { WHOLE_GPU } from "../../../model/job/gpu-part.ts";
import { poolId } from "../../../model/ids.ts";
import type { Quota } from "../../../model/queueing/quota.ts";
import type { ListQuotasReply } from "../../../proto/gen/gpumesh/v1/ListQuotasReply.ts";
import type { ListQuotasRequest__Output } from "../../../proto/gen/gpumesh/v1/ListQuotasRequest.ts";
import type { ListSharesReply } from "../../../proto/gen/gpumesh/v1/ListSharesReply.ts";
import type { ListSharesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListSharesRequest.ts";
import type { SetQuotaReply } from "../../../proto/gen/gpumesh/v1/SetQuotaReply.ts";
import type { SetQuotaRequest__Output } from "../../../proto/gen/gpumesh/v1/SetQuotaRequest.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";
import type { ApiContext } from "../api-context.ts";
import { checkName, checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { presentSlots } from "../nodes/present-slots.ts";

export async function setQuota(
  context: ApiContext,
  request: SetQuotaRequest__Output,
): Promise<SetQuotaReply> {
  const { requestId, workspace, user, pool, gpus, jobs } = request;
  checkRequestId(requestId);
  if (user !== "" && workspace !== "")
    throw new CallError(
      status.INVALID_ARGUMENT,
      "a quota applies to a workspace or a user; give one, not both",
    );
  checkName(user || workspace);
  checkName(pool);
  if (gpus === undefined && jobs === undefined)
    throw new CallError(status.INVALID_ARGUMENT, "the request has no limit; give gpus, jobs or both");
  const quota = {
    workspace,
    ...(user !== "" && { user }),
    pool: poolId(pool),
    ...limit("gpus", gpus),
    ...limit("jobs", jobs),
  };
  await resultOf(storeOf(context).propose({ kind: "setQuota", at: context.now(), requestId, quota }));
  return {};
}

function limit(what: "gpus" | "jobs", most: number | undefined): Partial<Pick<Quota, "gpus" | "jobs">> {
  if (most === undefined) return {};
  if (most < -1)
    throw new CallError(status.INVALID_ARGUMENT, `${what} is ${most}; give 0 or more, or -1 for no limit`);
  return { [what]: most === -1 ? null : most };
}

export async function listQuotas(
  context: ApiContext,
  _request: ListQuotasRequest__Output,
  user: Principal,
): Promise<ListQuotasReply> {
  const view = (await freshStore(context)).view();
  const isSeen = seenBy(user);
  const visibility = Visibility.forUser(view, user);
  const seen = [...view.quotas].filter(
    ([, quota]) =>
      visibility.showsPool(quota.pool) &&
      (quota.user === undefined ? isSeen(quota.workspace) : visibility.showsUsageOf(quota.user)),
  );
  const quotas = seen.toSorted(([a], [b]) => (a < b ? -1 : 1));
  return {
    quotas: quotas.map(([key, { gpus, jobs, ...holder }]) => {
      const used = view.usageOf(key);
      const limits = { ...(gpus === null ? {} : { gpus }), ...(jobs === null ? {} : { jobs }) };
      return { ...holder, ...limits, gpusUsed: used.gpuThousandths / WHOLE_GPU, jobsUsed: used.jobs };
    }),
  };
}

export async function listShares(
  context: ApiContext,
  _request: ListSharesRequest__Output,
  user: Principal,
): Promise<ListSharesReply> {
  const view = (await freshStore(context)).view();
  const isSeen = seenBy(user);
  const visibility = Visibility.forUser(view, user);
  const shares = sharesOf(view, context.now()).filter(
    ({ pool, kind, name }) =>
      visibility.showsPool(pool) && (kind === "user" ? visibility.showsUsageOf(name) : isSeen(name)),
  );
  return {
    shares: shares.map(({ pool, kind, name, gpus, slots, gpuSeconds, slotSeconds, lagMs, heldMs }) => ({
      pool,
      [kind]: name,
      gpus,
      ...presentSlots(slots),
      gpuHours: gpuSeconds / 3_600,
      slotHours: slotSeconds / 3_600,
      lagSeconds: lagMs / 1_000,
      heldLagSeconds: heldMs / 1_000,
    })),
  };
}
