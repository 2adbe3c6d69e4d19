import { expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { illnessOf } from "../../model/node/node.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

function clusterOf(...names: readonly string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

/** Runs a job that fails on the first node and then succeeds on the second. */
function failsOn(cluster: TestCluster, bad: string, good: string): JobId {
  const job = cluster.submit({ maxRetries: 1 });
  cluster.run(job, bad);
  cluster.exit(job, bad, 1);
  cluster.stop(job);
  succeedsOn(cluster, good, job);
  return job;
}

function succeedsOn(cluster: TestCluster, name: string, job = cluster.submit()): void {
  cluster.run(job, name);
  cluster.exit(job, name, 0);
  cluster.stop(job);
}

const illness = (cluster: TestCluster, name: string): string | null =>
  illnessOf(cluster.node(name))?.reason ?? null;

function clear(cluster: TestCluster, name: string): void {
  const asked = { requestId: `clear-${cluster.now}`, by: "ada", reason: "new riser" };
  cluster.must({ kind: "clearNodes", at: cluster.now, nodes: [cluster.node(name).id], ...asked });
}

it("gives no more jobs to a node after three jobs failed there and succeeded elsewhere, until it is cleared", () => {
  const cluster = clusterOf("a", "b");
  failsOn(cluster, "a", "b");
  failsOn(cluster, "a", "b");
  expect(illness(cluster, "a")).toBeNull();
  const { placeable } = cluster.node("a");
  failsOn(cluster, "a", "b");
  expect(illness(cluster, "a")).toBe(
    "jobs 1, 2, 3 failed there and then succeeded elsewhere; the last one failed because: task-0 on node a exited with code 1; " +
      "check the node, then run: gpumesh node clear a --reason TEXT",
  );
  // A plan that was made before is refused.
  expect(cluster.node("a").placeable).toBe(placeable + 1);

  cluster.register("a", { bootId: "boot-2" });
  expect(illness(cluster, "a")).toContain("jobs 1, 2, 3 failed there");
  clear(cluster, "a");
  expect(illness(cluster, "a")).toBeNull();
  expect(cluster.node("a").cleared).toMatchObject({ by: "ada", reason: "new riser" });
});

it("trusts a node again after a job succeeds there", () => {
  const cluster = clusterOf("a", "b");
  failsOn(cluster, "a", "b");
  failsOn(cluster, "a", "b");
  succeedsOn(cluster, "a");
  failsOn(cluster, "a", "b");
  expect(illness(cluster, "a")).toBeNull();
});

it("does not blame a node for a job that fails everywhere", () => {
  const cluster = clusterOf("a", "b");
  for (let i = 0; i < 4; i++) {
    const job = cluster.submit({ maxRetries: 1 });
    for (const name of ["a", "b"]) {
      cluster.run(job, name);
      cluster.exit(job, name, 1);
      cluster.stop(job);
    }
    expect(cluster.job(job).state.kind).toBe("failed");
  }
  expect(cluster.node("a").suspicions).toBeUndefined();
});

it("suspects at most a quarter of a pool, because more failures than that are not caused by nodes", () => {
  const cluster = clusterOf("a", "b", "c", "d");
  for (const bad of ["a", "b"]) for (let i = 0; i < 3; i++) failsOn(cluster, bad, "c");
  expect(illness(cluster, "a")).toContain("jobs 1, 2, 3");
  expect(illness(cluster, "b")).toBeNull();
  clear(cluster, "a");
  failsOn(cluster, "b", "c");
  expect(illness(cluster, "b")).toContain("jobs 5, 6, 7");
});
