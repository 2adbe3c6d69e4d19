import { expect, it } from "vitest";
import { FairPool } from "../../scheduler/cycle.fair-pool.fixture.ts";
import { nodeId, poolId, type JobId } from "../../model/ids.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { findSessionChange } from "./exec-sessions.ts";

/** Commits what follows from the nodes' reports, and returns whether it opens a session; null if nothing follows. */
function hear(cluster: TestCluster, job: JobId, reports: Readonly<Record<string, boolean>>): boolean | null {
  const report = (node: string): boolean | null => reports[node] ?? null;
  const change = findSessionChange(cluster.state, cluster.job(job), nodeId("dev1"), report);
  if (change !== null) cluster.must({ ...change, at: cluster.now });
  return change?.isOpen ?? null;
}

it("a session opens with one node's report, and closes only when all nodes of the gang report none", () => {
  const pool = new FairPool(2, 0);
  const job = pool.submit({ nodeCount: 2 });
  pool.run(job, "dev1", "dev2");
  expect(hear(pool, job, { dev1: false })).toBeNull();
  expect(hear(pool, job, { dev1: true })).toBe(true);
  expect(hear(pool, job, { dev1: true })).toBeNull();
  expect(hear(pool, job, { dev1: false, dev2: true })).toBeNull();
  expect(hear(pool, job, { dev1: false })).toBeNull();
  expect(pool.job(job).state).toMatchObject({ hasSession: true });
  expect(hear(pool, job, { dev1: false, dev2: false })).toBe(false);
  expect(pool.job(job).state).not.toHaveProperty("hasSession");
});

it("a pool with preemption: priority commits no sessions", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const settings = { pool: poolId("default"), setupTask: null, healthChecks: [] };
  cluster.must({ kind: "setPool", at: cluster.now, requestId: "pool", ...settings, preemption: "priority" });
  const job = cluster.submit();
  cluster.run(job, "dev1");
  expect(hear(cluster, job, { dev1: true })).toBeNull();
});
