import { expect, it } from "vitest";
import { nodeId, type JobId } from "../../model/ids.ts";
import { REPORT_HOLD } from "../../model/job/job-change.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { listUnreported } from "./awaited-reports.ts";

function restored() {
  const cluster = new TestCluster();
  for (const name of ["head", "a", "b"]) cluster.register(name);
  const saving = cluster.submit({ checkpoint: { path: "out", savedBy: "firstNode" } });
  const plain = cluster.submit();
  cluster.must({
    kind: "recoverMesh",
    at: cluster.now,
    survivor: nodeId("head"),
    leftBehind: [],
    restoreEpoch: 6e7,
  });
  const release = (job: JobId) => {
    const requestId = `release-${cluster.log.length}`;
    cluster.must({
      kind: "changeJob",
      at: cluster.now,
      requestId,
      job,
      change: { kind: "release" },
      by: "alice",
    });
  };
  const report = (name: string) =>
    cluster.must({ kind: "noteCopies", at: cluster.now, changes: [], reported: nodeId(name) });
  return { cluster, saving, plain, release, report };
}

it("holds a released job with a checkpoint until each node has reported or is lost", () => {
  const { cluster, saving, plain, release, report } = restored();
  report("head");
  for (const job of [saving, saving, plain]) release(job);
  expect(cluster.job(plain).held).toBeUndefined();
  expect(listUnreported(cluster.state)).toEqual({ awaited: ["a", "b"], lost: [] });
  cluster.expire("b");
  expect(cluster.job(saving).held).toEqual(REPORT_HOLD);
  report("a");
  expect(cluster.job(saving).held).toBeUndefined();
  expect(listUnreported(cluster.state)).toEqual({ awaited: [], lost: ["b"] });
});

it("lets the job go when the last awaited node is lost", () => {
  const { cluster, saving, release, report } = restored();
  release(saving);
  report("head");
  report("a");
  cluster.expire("b");
  expect(cluster.job(saving).held).toBeUndefined();
});

it("releases no job that its user has not released", () => {
  const { cluster, saving, report } = restored();
  for (const name of ["head", "a", "b"]) report(name);
  expect(cluster.job(saving).held).toEqual({ by: "mesh restore" });
});
