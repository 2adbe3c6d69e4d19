import { expect, it } from "vitest";
import type { Problem } from "../../model/pool/pool-plan.ts";
import { eventsOf } from "../events/events.fixture.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { testPlan } from "../testing/machines.fixture.ts";

const { pool } = testPlan();

function begin(options = {}): TestCluster {
  const cluster = new TestCluster();
  cluster.register("head");
  const plan = testPlan({ choices: [{ name: "a", machine: {}, options }], spot: { least: 0, most: 1 } });
  cluster.must({ kind: "createPool", at: cluster.now, requestId: "create", plan });
  return cluster;
}

const SERVED = { options: { reservation: "r" }, spot: false, isProven: true, kind: "capacity" } as const;

it.each([
  ["ends when a machine leaves a full reservation", SERVED, true],
  ["stays without a reservation", { ...SERVED, options: {} }, false],
  ["stays when a spot machine goes", { ...SERVED, spot: true }, false],
  ["stays when a machine goes that never served", { ...SERVED, isProven: false }, false],
  ["stays if a quota was the cause", { ...SERVED, kind: "quota" }, false],
] as const)("a back-off %s", (_, { options, spot, isProven, kind }, ends) => {
  const cluster = begin(options);
  const at = cluster.now;
  cluster.must({ kind: "askMachine", at, pool, choice: "a", spot });
  cluster.must({ kind: "askMachine", at, pool, choice: "a", spot: false });
  const [machine, refused] = cluster.state.cloud.machines.keys();
  if (!machine || !refused) throw new Error("two machines were ordered");
  if (isProven) cluster.must({ kind: "noteMachine", at, machine, is: "proven" });
  cluster.must({
    kind: "giveUpMachine",
    at,
    machine: refused,
    reason: "",
    problem: { kind, message: "full" },
  });
  const until = () => cluster.state.cloud.plans.get(pool)?.choices?.[0]?.trouble?.until;
  const before = until();
  expect(before).toBeGreaterThan(at);
  cluster.must({ kind: "forgetMachine", at, machine });
  expect(until()).toBe(ends ? at : before);
});

it("a choice that cannot be listed makes one event for each outage", () => {
  const cluster = begin();
  for (const message of ["timeout", "another timeout", null, "denied"]) {
    const problem: Problem | null = message === null ? null : { kind: "passing", message };
    cluster.must({ kind: "noteTrouble", at: cluster.now, pool, place: { choice: "a" }, problem });
  }
  const troubles = eventsOf(cluster.log).filter(({ kind }) => kind === "pool.trouble");
  expect(troubles.map(({ text }) => text)).toEqual([
    "pool gpus cannot list its machines with a, so it orders and deletes none of them (timeout)",
    "pool gpus cannot list its machines with a, so it orders and deletes none of them (denied)",
  ]);
});
