import { beforeEach, expect, it } from "vitest";
import type { ApplyResult } from "../../model/command.ts";
import { nodeId, poolId } from "../../model/ids.ts";
import { findNodeSettings } from "../../model/pool/node-settings.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { testPlan } from "../testing/machines.fixture.ts";

let cluster: TestCluster;
let requests = 0;
const request = () => ({ at: cluster.now, requestId: `move-${requests++}` });
const move = (pool: string): ApplyResult =>
  cluster.apply({ kind: "moveNode", ...request(), node: nodeId("a"), pool: poolId(pool) });
const poolOfNode = (): string | undefined => cluster.node("a").facts?.pool;

beforeEach(() => {
  cluster = new TestCluster();
  cluster.register("a");
});

it("a move outlasts a restart, a loss and a reboot, until the daemon names another pool", () => {
  move("first");
  move("second");
  cluster.register("a");
  expect(poolOfNode()).toBe("second");
  cluster.expire("a");
  cluster.register("a", { bootId: "next" });
  expect(poolOfNode()).toBe("second");
  cluster.register("a", { bootId: "next", pool: "edited" });
  expect(poolOfNode()).toBe("edited");
  cluster.register("a", { bootId: "next" });
  expect(poolOfNode()).toBe("default");
});

it("a node with a job stays, and a placement that was planned before a move is refused", () => {
  const [first, second] = [cluster.submit(), cluster.submit()];
  cluster.run(first, "a");
  expect(move("other")).toMatchObject({ kind: "refused", reason: expect.stringContaining(`job ${first}`) });
  cluster.exit(first, "a");
  cluster.stop(first, "a");
  const planned = cluster.plan(second, "a");
  expect(move("other")).toEqual({ kind: "applied" });
  expect(cluster.apply(planned)).toMatchObject({ kind: "refused" });
});

it("a moved node runs its new pool's set-up task, even if one secret has given both tasks the same version", () => {
  const setSecret = () =>
    cluster.must({ kind: "setSecret", ...request(), name: "key", sealed: "x", by: "ann" });
  setSecret();
  for (const pool of ["default", "other"].map(poolId)) {
    const setupTask = {
      commandLine: pool,
      environment: [],
      secrets: [{ name: "K", kept: "key" }],
      timeoutSeconds: 9,
    };
    cluster.must({ kind: "setPool", ...request(), pool, setupTask, healthChecks: [] });
  }
  setSecret();
  const runTask = (): void => {
    const node = cluster.node("a");
    const setup = findNodeSettings(cluster.state.mesh?.pools, node)!.setupTask!.version;
    cluster.must({
      kind: "registerNode",
      at: cluster.now,
      facts: { ...node.facts!, pool: poolId("default"), setup },
    });
    expect(cluster.node("a").awaitsSetup).toBeUndefined();
  };
  runTask();
  move("other");
  expect(cluster.node("a").awaitsSetup).toBe(true);
  runTask();
});

it("a rented machine stays in its pool", () => {
  const plan = testPlan();
  cluster.must({ kind: "createPool", ...request(), plan });
  cluster.must({ kind: "askMachine", at: cluster.now, pool: plan.pool, spot: false });
  const [node] = cluster.state.cloud.machines.keys();
  cluster.register(node!, { pool: plan.pool });
  expect(
    cluster.apply({ kind: "moveNode", ...request(), node: node!, pool: poolId("default") }),
  ).toMatchObject({
    kind: "refused",
    reason: expect.stringContaining("rents"),
  });
});
