import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import type { Command } from "../../model/command.ts";
import { nodeId, poolId } from "../../model/ids.ts";
import type { State } from "../state.ts";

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

/** Any command about machines, on a pool that comes and goes. Most commands find a pool with a machine. */
export function machineCommand(state: State, at: number, a: number, b: number): Command {
  const pool = poolId("gpus");
  const names = [...state.cloud.machines.keys()];
  if (a % 36 >= 12 && names.length === 0)
    return state.cloud.plans.has(pool)
      ? { kind: "askMachine", at, pool, spot: false }
      : { kind: "createPool", at, requestId: `create-${at}`, plan: testPlan() };
  const machine = names[b % Math.max(1, names.length)] ?? nodeId("gpus-mesh-1");
  switch (a % 12) {
    case 0:
      return { kind: "createPool", at, requestId: `create-${at}`, plan: testPlan() };
    case 1:
      return { kind: "changePool", at, requestId: `change-${at}`, pool, change: { idleSeconds: b } };
    case 2:
      return { kind: "deletePool", at, requestId: `delete-${at}`, pool, atOnce: b % 2 === 0 };
    case 3: {
      const problem = { kind: "quota", message: "no more GPUs" } as const;
      return { kind: "noteTrouble", at, pool, problem: b % 2 === 0 ? problem : null };
    }
    case 4:
      return { kind: "giveUpMachine", at, machine, reason: "idle", ...(b % 2 === 0 ? { atOnce: true } : {}) };
    case 5:
    case 6:
      return { kind: "forgetMachine", at, machine };
    case 7:
    case 8: {
      const is = (["made", "joined", "needed", "idle"] as const)[b % 4] ?? "made";
      return { kind: "noteMachine", at, machine, is };
    }
    case 9: {
      const [tokenId, secretHash] = ["token", "hash"];
      return { kind: "admitNode", at, requestId: `admit-${machine}`, node: machine, tokenId, secretHash };
    }
    default:
      return { kind: "askMachine", at, pool, spot: false };
  }
}
