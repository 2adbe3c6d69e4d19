import { status } from "@grpc/grpc-js";
import type { GetGpuHistoryRequest__Output as GetGpuHistoryRequest } from "../../../proto/gen/gpumesh/v1/GetGpuHistoryRequest.ts";
import type { GetPoolHistoryRequest__Output as GetPoolHistoryRequest } from "../../../proto/gen/gpumesh/v1/GetPoolHistoryRequest.ts";
import type { GpuHistory__Output as GpuHistory } from "../../../proto/gen/gpumesh/v1/GpuHistory.ts";
import type { PoolHistory__Output as PoolHistory } from "../../../proto/gen/gpumesh/v1/PoolHistory.ts";
import { nodeId, poolId } from "../../../model/ids.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import type { EventTrail } from "../../state-store/event-trail.ts";
import { checkName, freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { gpuHistory } from "./gpu-history.ts";
import { poolHistory } from "./pool-history.ts";

const NODES_MAX = 200;

export const historyCalls = (trail: Pick<EventTrail, "all">) => {
  const covered = (sinceMs: number, untilMs: number): Pick<GpuHistory, "fromMs" | "untilMs"> => ({
    fromMs: Math.min(untilMs, Math.max(sinceMs, trail.all()[0]?.at ?? untilMs)),
    untilMs,
  });
  return {
    async getGpuHistory(
      context: ApiContext,
      { nodes, sinceMs }: GetGpuHistoryRequest,
      user: Principal,
    ): Promise<GpuHistory> {
      if (nodes.length > NODES_MAX)
        throw new CallError(
          status.INVALID_ARGUMENT,
          `too many nodes (${nodes.length}): ask for at most ${NODES_MAX} at a time`,
        );
      const view = (await freshStore(context)).view();
      const query = { nodes: new Set(nodes.map(nodeId)), isSeen: seenBy(user) };
      return gpuHistory(view, trail.all(), { ...query, ...covered(sinceMs, context.now()) });
    },

    async getPoolHistory(
      context: ApiContext,
      request: GetPoolHistoryRequest,
      user: Principal,
    ): Promise<PoolHistory> {
      checkName(request.pool);
      const pool = poolId(request.pool);
      const view = (await freshStore(context)).view();
      if (!view.cloud.plans.has(pool))
        throw new CallError(status.NOT_FOUND, `pool ${pool} is not autoscaled; see gpumesh pool list`);
      const isSeen = seenBy(user);
      const events = trail.all().filter(({ workspace }) => isSeen(workspace));
      return poolHistory(view, events, { pool, ...covered(request.sinceMs, context.now()) });
    },
  };
};
