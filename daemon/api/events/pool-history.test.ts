import { expect, it } from "vitest";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { nodeId } from "../../../model/ids.ts";
import { eventsOf } from "../../../state/events/events.fixture.ts";
import { testPlan } from "../../../state/testing/machines.fixture.ts";
import { poolHistory } from "./pool-history.ts";

const HOUR_MS = 3_600_000;

it("counts and prices the machines that were made, and names the evicted ones", () => {
  const cluster = new TestCluster();
  cluster.register("head");
  const plan = testPlan({ spot: { least: 0, most: 4 }, machine: { ...testPlan().machine, pricePerHour: 2 } });
  const { pool } = plan;
  cluster.must({ kind: "createPool", at: cluster.now, requestId: "create-1", plan });
  const ask = (spot: boolean) => {
    cluster.must({ kind: "askMachine", at: cluster.now, pool, spot });
    return [...cluster.state.cloud.machines.keys()].at(-1) ?? nodeId("");
  };
  const [kept, evicted, refused] = [ask(false), ask(true), ask(true)];
  const madeAt = cluster.now;
  for (const machine of [kept, evicted])
    cluster.must({ kind: "noteMachine", at: madeAt, machine, is: "made" });
  cluster.must({ kind: "giveUpMachine", at: cluster.now, machine: refused, reason: "no capacity" });
  cluster.register(evicted);
  cluster.must({ kind: "noteMachine", at: cluster.now, machine: evicted, is: "joined" });
  cluster.expire(evicted);
  const goneAt = madeAt + HOUR_MS;
  for (const machine of [evicted, refused]) cluster.must({ kind: "forgetMachine", at: goneAt, machine });

  const since = (fromMs: number) =>
    poolHistory(cluster.state, eventsOf(cluster.log), { pool, fromMs, untilMs: goneAt + HOUR_MS });
  expect(since(0)).toMatchObject({
    counts: [
      { atMs: 0, dedicated: 0, spot: 0 },
      { atMs: madeAt, dedicated: 1, spot: 1 },
      { atMs: goneAt, dedicated: 1, spot: 0 },
    ],
    evictions: [{ atMs: goneAt, machine: evicted }],
    machineHours: 3,
    cost: 6,
  });
  expect(since(goneAt - HOUR_MS / 2).machineHours).toBe(2);
});
