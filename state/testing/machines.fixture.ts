import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import { poolId } from "../../model/ids.ts";

/** A pool of machines with 8 GPUs that a test provider makes, at most four dedicated ones. */
export function testPlan(plan: Partial<PoolPlan> = {}): PoolPlan {
  return {
    pool: poolId("gpus"),
    provider: "test",
    machine: { size: "large", gpus: 8, gpuName: "", cpus: 16, memoryMiB: 65_536, pricePerHour: null },
    dedicated: { least: 0, most: 4 },
    spot: { least: 0, most: 0 },
    idleSeconds: 300,
    ...plan,
  };
}
