import type { GpuHistory__Output as GpuHistory } from "../../../proto/gen/gpumesh/v1/GpuHistory.ts";
import type { PoolHistory__Output as PoolHistory } from "../../../proto/gen/gpumesh/v1/PoolHistory.ts";
import type { Connection } from "../connection.ts";

export interface HistoryCalls {
  /** The jobs that held the GPUs of at most 200 nodes, as far back as the events go. */
  gpuHistory(nodes: readonly string[], options?: { readonly sinceMs?: number }): Promise<GpuHistory>;
  /** The machines that the mesh made for the pool over time, with evictions and cost. */
  poolHistory(pool: string, options?: { readonly sinceMs?: number }): Promise<PoolHistory>;
}

export function historyCalls(connection: Connection): HistoryCalls {
  return {
    gpuHistory: (nodes, { sinceMs = 0 } = {}) =>
      connection.unary("getGpuHistory", { nodes: [...nodes], sinceMs }),
    poolHistory: (pool, { sinceMs = 0 } = {}) => connection.unary("getPoolHistory", { pool, sinceMs }),
  };
}
