import { describe, expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";

describe("after a rank on one node has crashed", () => {
  function crashed() {
    const cluster = new TestCluster();
    for (const name of ["a", "b", "c"]) cluster.register(name);
    const script = { interpreter: "python3", path: "train.py", arguments: "" };
    const job = cluster.submit({
      nodeCount: 2,
      toolkit: { kind: "pyTorch", script, processCount: 2, backend: "gloo" },
    });
    cluster.run(job, "a", "b");
    cluster.exit(job, "a", 1);
    return { cluster, job };
  }

  it("the loss of the other node leaves the job queued", () => {
    const { cluster, job } = crashed();
    cluster.stop(job, "a");
    cluster.expire("b");
    expect(cluster.job(job)).toMatchObject({ state: { kind: "queued" }, failures: 0 });
  });

  it.each(["deadline", "shim-lost"] as const)("the job is requeued if its peer was killed (%s)", (cause) => {
    const { cluster, job } = crashed();
    cluster.exit(job, "b", 137, cause);
    cluster.stop(job);
    expect(cluster.job(job)).toMatchObject({ state: { kind: "queued" }, failures: 0, interruptions: 1 });
  });

  it("the job fails if the other node has reported before its loss", () => {
    const { cluster, job } = crashed();
    cluster.exit(job, "b", 1);
    cluster.stop(job, "a");
    cluster.expire("b");
    expect(cluster.job(job).state).toMatchObject({ kind: "failed", exitCode: 1 });
  });
});
