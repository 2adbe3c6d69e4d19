import { expect, it, onTestFinished, vi } from "vitest";
import { listFailureFindings } from "../../scheduler/explain/findings/list-failures.ts";
import type { Command } from "../../model/command.ts";
import { eventsOf } from "../../state/events/events.fixture.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { testPlan } from "../../state/testing/machines.fixture.ts";
import { failed, type Provider } from "../cloud/providers/provider.ts";
import { startMachines } from "./machines.ts";

const { pool } = testPlan();

/** A pool with orders in one zone. The zone `typo` cannot be listed, and each error has its own text. */
function begin(choice: string, orders: number) {
  const cluster = new TestCluster();
  cluster.register("head");
  const { now: at, state } = cluster;
  vi.useFakeTimers({ now: at });
  onTestFinished(() => void vi.useRealTimers());
  const choices = ["typo", "good"].map((zone) => ({ name: zone, machine: {}, options: { zone } }));
  const plan = testPlan({ choices, dedicated: { least: 0, most: 20 } });
  cluster.must({ kind: "createPool", at, requestId: "create", plan });
  for (let count = 0; count < orders; count++)
    cluster.must({ kind: "askMachine", at, pool, choice, spot: false });
  const names = [...state.cloud.machines.keys()];
  const vms = new Set<string>(choice === "good" ? names : []);
  const locked = new Set<string>(names.slice(0, 16));
  const deletions: string[] = [];
  const refuse = () => failed("passing", `request ${Date.now()}`);
  const provider: Provider = {
    listEveryMs: 1_000,
    settleMs: 0,
    create: async () => refuse(),
    list: async (_mesh, _signal, places) =>
      places?.some(({ zone }) => zone === "typo")
        ? refuse()
        : { kind: "machines", machines: [...vms].map((name) => ({ name, state: "running" })) },
    async delete(name) {
      deletions.push(name);
      if (locked.has(name)) return refuse();
      vms.delete(name);
      return { kind: "done" };
    },
  };
  const store = {
    view: () => state,
    watch: () => () => {},
    propose: async (command: Command) => cluster.apply(command),
  };
  const lead = async () => {
    const stop = startMachines({
      store,
      maker: { provider: async () => provider },
      now: Date.now,
      log() {},
    } as never);
    await vi.advanceTimersByTimeAsync(60_000);
    stop();
  };
  return { cluster, at, state, names, vms, locked, deletions, lead };
}

it("refused deletions back off, hold up no other, and are recorded once", async () => {
  const { cluster, at, names, vms, locked, deletions, lead } = begin("good", 17);
  for (const machine of names) cluster.must({ kind: "giveUpMachine", at, machine, reason: "idle" });
  await lead();
  expect(vms).toEqual(locked);
  expect(deletions.filter((name) => name === names[0]).length).toBeLessThan(15);
  const entries = cluster.log.length;
  await lead();
  expect(cluster.log).toHaveLength(entries);
});

it("in a place without a list, only an unsent order is forgotten, and doctor names the way out", async () => {
  const { cluster, at, state, names, lead } = begin("typo", 2);
  const terms = { pool, node: names[0]!, uses: 1, by: "gpumesh" };
  cluster.must({ kind: "addJoinToken", at, id: "sent", secretHash: "", expiresAt: at + 600_000, terms });
  await lead();
  expect([...state.cloud.machines.keys()]).toEqual([names[0]]);
  const findings = listFailureFindings({ view: state, visibility: { showsPool: () => true } } as never);
  expect(findings).toMatchObject([{ cure: expect.stringContaining("node remove NAME --now") }]);
});

it("an unrecorded machine that cannot be deleted raises one event, and keeps its deleted pool's places", async () => {
  const { cluster, at, state, names, vms, locked, lead } = begin("good", 1);
  cluster.must({ kind: "forgetMachine", at, machine: names[0]! });
  await lead();
  expect(eventsOf(cluster.log).filter(({ text }) => text.startsWith("cannot delete"))).toHaveLength(1);
  cluster.must({ kind: "deletePool", at, requestId: "delete", pool, atOnce: false });
  locked.clear();
  await lead();
  expect(vms.size).toBe(0);
  expect(state.cloud.plans.get(pool)?.strayRefusal).toBeUndefined();
});

it("a new leader clears the outage that an earlier one noted", async () => {
  const { cluster, at, state, lead } = begin("good", 0);
  cluster.must({ kind: "noteTrouble", at, pool, problem: { kind: "passing", message: "down" } });
  await lead();
  expect(state.cloud.plans.get(pool)?.trouble).toBeUndefined();
});
