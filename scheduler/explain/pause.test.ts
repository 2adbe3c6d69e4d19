import { expect, it } from "vitest";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { explainWait } from "./wait.ts";

it("says why a job is paused, until when, and how to end the wait", () => {
  const cluster = new TestCluster();
  for (const name of ["a", "b", "c"]) cluster.register(name);
  const job = cluster.submit();
  cluster.run(job, "b");
  cluster.skip(3_600_000);
  cluster.expire("b", "no heartbeat");
  expect(explainWait(cluster.state, job, cluster.now)?.summary).toMatch(
    /^paused, because node b is lost \(no heartbeat\); it resumes if that node is back by \S+Z, or else is requeued; to end the wait: gpumesh job requeue 1$/,
  );
});
