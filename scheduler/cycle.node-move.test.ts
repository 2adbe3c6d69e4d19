import { expect, it } from "vitest";
import { gpus, runFor, step } from "./cycle.fixture.ts";
import { nodeId, poolId } from "../model/ids.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

it("a gang that had reserved the moved node starts elsewhere, and leaves that node to its new pool", () => {
  const cluster = new TestCluster();
  for (const name of ["a", "b"]) cluster.register(name);
  const low = runFor(cluster, 1_000, gpus(8, { priority: "low" }), "b");
  const gang = cluster.submit(gpus(8, { priority: "high", nodeCount: 2 }));
  step(cluster);
  expect(cluster.job(gang).state).toHaveProperty("room");
  cluster.must({
    kind: "moveNode",
    at: cluster.now,
    requestId: "move",
    node: nodeId("a"),
    pool: poolId("other"),
  });
  const ofNewPool = cluster.submit(gpus(8, { priority: "low", pool: poolId("other") }));
  step(cluster);
  step(cluster);
  expect(cluster.job(ofNewPool).state.kind).toBe("starting");
  cluster.register("c");
  cluster.stop(low, "b");
  step(cluster);
  expect(
    cluster
      .attempt(gang)
      .parts.map(({ node }) => node)
      .toSorted(),
  ).toEqual(["b", "c"]);
});
