import { expect, it } from "vitest";
import { autoscale } from "../../scheduler/autoscale/autoscale.ts";
import { nodeId, poolId } from "../../scheduler/model/ids.ts";
import { machineName } from "../../scheduler/model/pool/machine.ts";
import { TestCluster } from "../../scheduler/state/testing/cluster.fixture.ts";
import { machineSteps } from "./machine-steps.ts";

it("after a restore, a pool buys and deletes nothing until it is resumed", () => {
  const cluster = new TestCluster();
  cluster.register("a", { format: 3 });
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
