import { describe, expect, it } from "vitest";
import { autoscale } from "../../scheduler/autoscale/autoscale.ts";
import { nodeId, poolId } from "../../model/ids.ts";
import { machineName } from "../../model/pool/machine.ts";
import { TestCluster, testFacts } from "../../state/testing/cluster.fixture.ts";
import { testPlan } from "../../state/testing/machines.fixture.ts";
import { machineSteps } from "./machine-steps.ts";

it("after a restore, a pool buys and deletes nothing until it is resumed", () => {
  const cluster = new TestCluster();
  cluster.register("a");
  const [pool, at, view] = [poolId("cloud"), cluster.now, cluster.state];
  const machine = { size: "s", gpus: 1, gpuName: "", cpus: 4, memoryMiB: 8_192, pricePerHour: null };
  const sizes = { dedicated: { least: 2, most: 2 }, spot: { least: 0, most: 0 }, idleSeconds: 60 };
  cluster.must({
    kind: "createPool",
    at,
    requestId: "create",
    plan: { pool, provider: "p", machine, ...sizes },
  });
  cluster.must({ kind: "askMachine", at, pool, spot: false });
  cluster.must({ kind: "recoverMesh", at, survivor: nodeId("a"), leftBehind: [], restoreEpoch: 5_000 });
  const listed = [{ name: machineName("mesh", pool, 2), state: "running" }] as const;
  const look = { view, provider: "p", listed, listedAt: at, settleMs: 0, changing: new Set<string>() };
  const due = () =>
    [...autoscale(view, at), ...machineSteps({ ...look, missed: new Map() })].map(({ kind }) => kind);
  expect(due()).toEqual([]);
  cluster.must({ kind: "resumeNodes", at, requestId: "resume", nodes: [], pool });
  expect(due()).toEqual(expect.arrayContaining(["askMachine", "create", "delete"]));
});

describe("a machine that was bought after the backup", () => {
  /** It returns with the only copy of a job's newest checkpoint, and the pool gpus is resumed. */
  function restoredWithMachineOf(pool: string) {
    const cluster = new TestCluster();
    cluster.register("a");
    const [at, view, plan] = [cluster.now, cluster.state, testPlan()];
    cluster.must({ kind: "createPool", at, requestId: "create", plan });
    cluster.must({ kind: "recoverMesh", at, survivor: nodeId("a"), leftBehind: [], restoreEpoch: 5_000 });
    cluster.register("a");
    const name = machineName("mesh", poolId(pool), 2);
    const facts = testFacts(name, { pool: poolId(pool) });
    cluster.must({ kind: "registerNode", at, facts, readmitAs: 7 });
    const audit = { epoch: 5_000, unknown: [] };
    cluster.apply({ kind: "noteMachine", at, machine: name, is: "audited", audit });
    const job = cluster.submit({ checkpoint: { path: "out", savedBy: "firstNode" } });
    cluster.run(job, "a");
    const id = "0".repeat(64);
    const step = { name: "1", at, attempt: 1, parts: [{ id, bytes: 1, nodes: [name] }] };
    cluster.must({ kind: "noteCheckpoint", at, job, step });
    cluster.must({ kind: "resumeNodes", at, requestId: "resume", nodes: [], pool: plan.pool });
    return {
      replicate: () =>
        cluster.must({ kind: "noteCopies", at, changes: [{ id, node: nodeId("a"), isThere: true }] }),
      isKept() {
        for (let round = 0; round < 3; round += 1) {
          for (const command of autoscale(view, cluster.now)) cluster.must(command);
          cluster.skip(plan.idleSeconds * 1_000);
        }
        const look = { view, provider: "test", listedAt: at, settleMs: 0, changing: new Set<string>() };
        const steps = machineSteps({ ...look, listed: [{ name, state: "running" }], missed: new Map() });
        return steps.length === 0 && view.cloud.machines.get(name)?.state.kind !== "unwanted";
      },
    };
  }

  it("is scaled down only once its last copies have moved", () => {
    const machine = restoredWithMachineOf("gpus");
    expect(machine.isKept()).toBe(true);
    machine.replicate();
    expect(machine.isKept()).toBe(false);
  });

  it("stays if the backup lacks its pool", () => {
    expect(restoredWithMachineOf("newer").isKept()).toBe(true);
  });
});
