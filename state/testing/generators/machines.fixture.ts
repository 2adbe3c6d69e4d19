import { nodeId, type NodeId } from "../../../model/ids.ts";
import { testPlan } from "../machines.fixture.ts";
import { pickFrom, pickIfAny, type Draw, type Generators } from "./draw.fixture.ts";

const { pool, provider: name } = testPlan();
const PROVIDER = { name, secrets: [], programs: { create: "create", delete: "delete", list: "list" } };

/** On one pool that comes and goes. */
export const MACHINE_GENERATORS = {
  setProvider: { make: ({ requestId, b }) => ({ requestId, name, provider: b % 3 === 0 ? null : PROVIDER }) },
  createPool: { weight: 4, make: ({ requestId }) => ({ requestId, plan: testPlan() }) },
  changePool: { make: ({ requestId, b }) => ({ requestId, pool, change: { idleSeconds: b } }) },
  deletePool: { make: ({ requestId, b }) => ({ requestId, pool, atOnce: b % 2 === 0 }) },
  noteStrays: {
    weight: 3,
    make: ({ b }) => ({ pool, strays: b % 2 === 0 ? [] : ["clone"], isFinal: b % 4 === 0 }),
  },
  noteTrouble: {
    make: ({ b }) => ({ pool, problem: b % 2 === 0 ? { kind: "quota", message: "no more GPUs" } : null }),
  },
  askMachine: { weight: 5, make: () => ({ pool, spot: false }) },
  noteMachine: {
    weight: 2,
    make: (draw) => {
      return {
        machine: someMachine(draw),
        is: pickFrom(["made", "joined", "needed", "idle", "proven", "failed", "evacuating"] as const, draw.b),
      };
    },
  },
  giveUpMachine: {
    weight: 3,
    make: (draw) => ({
      machine: someMachine(draw),
      reason: "idle",
      ...(draw.b % 2 === 0 && { atOnce: true }),
      ...(draw.b % 4 === 0 && { evicted: draw.b % 8 === 0 ? "stopped" : "deleting" }),
    }),
  },
  forgetMachine: { weight: 3, make: (draw) => ({ machine: someMachine(draw) }) },
} satisfies Partial<Generators>;

function someMachine({ state, a }: Draw): NodeId {
  return pickIfAny(state.cloud.machines.keys(), a) ?? nodeId("gpus-mesh-1");
}
