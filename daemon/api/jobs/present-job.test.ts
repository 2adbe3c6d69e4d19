import { expect, it } from "vitest";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { presentJob } from "./present-job.ts";

it.each([
  [0, "GPU 0 of node a failed: needs a reset"],
  [1, ""],
])("a running job names an unhealthy GPU only if it is its own: GPU %i", (sick, reason) => {
  const cluster = new TestCluster();
  cluster.register("a");
  const job = cluster.submit({});
  cluster.run(job, "a");
  cluster.register("a", { sick: [sick] });
  expect(presentJob(cluster.state, cluster.job(job), cluster.now)).toMatchObject({
    state: "running",
    reason,
  });
});
