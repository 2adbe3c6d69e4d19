import { expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { isAdoptable } from "./audit.ts";

it("adopts a checkpoint only after a restore, and only until its job runs again", () => {
  const cluster = new TestCluster();
  cluster.register("a", { format: 4 });
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "firstNode" } });
  const label = { job, step: { name: "1", at: cluster.now, attempt: 1, parts: [] } };
  expect(isAdoptable(cluster.state, label)).toBe(false);
  cluster.state.setMesh({ ...cluster.state.mesh!, recoveredAt: cluster.now });
  expect(isAdoptable(cluster.state, label)).toBe(true);
  cluster.skip(1_000);
  cluster.run(job, "a");
  expect(isAdoptable(cluster.state, label)).toBe(false);
});
