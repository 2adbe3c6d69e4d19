import { expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import { TestCluster, testSpec } from "../../../state/testing/cluster.fixture.ts";
import { allEntries } from "./search-entries.ts";

it.each([
  [[0, 1], "succeeded"],
  [[1, 1], "failed"],
])("a sweep whose trials exit with %j has %s, as for --after", (codes, state) => {
  const cluster = new TestCluster();
  cluster.register("n1");
  const sweep = { name: "tune", file: "", trials: codes.length, atOnce: 1 };
  cluster.must({ kind: "submitSweep", at: cluster.now, requestId: "sweep", submittedBy: "alice", sweep });
  for (const [index, code] of codes.entries()) {
    const spec = testSpec({ maxRetries: 0, trial: { sweep: jobId(1), index, parameters: {} } });
    cluster.must({ kind: "submitTrial", at: cluster.now, spec });
    const job = jobId(cluster.state.newestJob);
    cluster.run(job, "n1");
    cluster.exit(job, "n1", code);
    cluster.must(cluster.report(job, "n1", { kind: "stopped", exits: [] }));
  }
  expect([...allEntries(cluster.state, cluster.now)].at(-1)).toMatchObject({ kind: "sweep", state });
});
