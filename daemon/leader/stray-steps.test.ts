import { expect, it } from "vitest";
import { explainStays } from "../../scheduler/autoscale/stays.ts";
import { poolId } from "../../model/ids.ts";
import { machineName } from "../../model/pool/machine.ts";
import type { Problem } from "../../model/pool/pool-plan.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { testPlan } from "../../state/testing/machines.fixture.ts";
import { straySteps } from "./stray-steps.ts";

const { pool, provider } = testPlan();
const other = poolId("other");

function deletedPool() {
  const cluster = new TestCluster();
  cluster.register("a");
  const { now: at, state } = cluster;
  for (const name of [pool, other])
    cluster.must({ kind: "createPool", at, requestId: name, plan: testPlan({ pool: name }) });
  cluster.must({ kind: "deletePool", at, requestId: "delete", pool, atOnce: false, awaitsList: true });
  const survives = (names: string[], confirming = [pool], problem?: Problem) => {
    const machines = names.map((name) => ({ name, state: "running" as const }));
    for (const command of straySteps(state, provider, { machines, problemAt: () => problem }, confirming, at))
      cluster.must(command);
    return state.cloud.plans.has(pool);
  };
  return { cluster, survives };
}

it("a deleted pool waits for a new and complete list without unrecorded machines of its own", () => {
  const { cluster, survives } = deletedPool();
  expect(survives([], [])).toBe(true);
  expect(survives([], [pool], { kind: "passing", message: "down" })).toBe(true);
  expect(survives([machineName("mesh", pool, 1)])).toBe(true);
  expect(survives(["A clone"])).toBe(true);
  expect([...explainStays(cluster.state, cluster.now).keys()]).toEqual(["A clone"]);
  expect(survives([machineName("mesh", other, 2)])).toBe(false);
});

it("a plain deletion ends that wait", () => {
  const { cluster, survives } = deletedPool();
  expect(survives(["clone"])).toBe(true);
  cluster.must({ kind: "deletePool", at: cluster.now, requestId: "again", pool, atOnce: false });
  expect(cluster.state.cloud.plans.has(pool)).toBe(false);
});
