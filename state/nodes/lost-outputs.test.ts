import { expect, it } from "vitest";
import { TestCluster, testExit } from "../testing/cluster.fixture.ts";

it.each([
  [2, 3, "queued"],
  [1, 3, "succeeded"],
  [2, 2, "succeeded"],
])(
  "with outputs.keep %i in format %i, a job that loses its node after exit 0 is %s",
  (keep, format, kind) => {
    const cluster = new TestCluster();
    for (const name of ["a", "b"]) cluster.register(name, { format });
    const job = cluster.submit({ outputs: { keep } });
    cluster.run(job, "a");
    cluster.must(cluster.report(job, "a", { kind: "exited", exits: [testExit(0)] }));
    cluster.expire("a");
    expect(cluster.job(job).state.kind).toBe(kind);
  },
);
