import { expect, it } from "vitest";
import { TestCluster, testExit } from "../testing/cluster.fixture.ts";

it.each([1, 2])("with outputs.keep %i, a job that loses its node after exit 0 is queued", (keep) => {
  const cluster = new TestCluster();
  for (const name of ["a", "b"]) cluster.register(name);
  const job = cluster.submit({ outputs: { keep } });
  cluster.run(job, "a");
  cluster.must(cluster.report(job, "a", { kind: "exited", exits: [testExit(0)] }));
  cluster.lose("a");
  expect(cluster.job(job).state.kind).toBe("queued");
});
