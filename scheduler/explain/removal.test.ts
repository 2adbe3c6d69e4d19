import { describe, expect, it } from "vitest";
import { jobId, type JobId } from "../../model/ids.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { nodesOf, removableJobs } from "./removal.ts";

const all = { ids: [], endedBefore: Infinity, states: [] };
const remove = (cluster: TestCluster, jobs: readonly JobId[]) =>
  cluster.apply({ kind: "removeJobs", at: cluster.now, requestId: `remove-${cluster.now}`, jobs, by: "bob" });

describe("the jobs that can be removed", () => {
  it("are those that ended early enough, in the wanted states, and only once", () => {
    const cluster = new TestCluster();
    cluster.register("n1");
    const [early, late, open] = [cluster.submit({}), cluster.submit({}), cluster.submit({})];
    cluster.run(early, "n1");
    cluster.exit(early, "n1");
    cluster.stop(early, "n1");
    const endedBefore = cluster.now + 1;
    cluster.skip(60_000);
    cluster.cancel(late);
    expect(removableJobs(cluster.state, all)).toEqual({ jobs: [early, late] });
    expect(removableJobs(cluster.state, { ...all, endedBefore })).toEqual({ jobs: [early] });
    expect(removableJobs(cluster.state, { ...all, states: ["cancelled"] })).toEqual({ jobs: [late] });
    expect(removableJobs(cluster.state, { ...all, ids: [open] })).toMatchObject({ code: "impossible" });
    expect(removableJobs(cluster.state, { ...all, ids: [jobId(99)] })).toMatchObject({ code: "not-found" });
    expect(nodesOf(cluster.state, [cluster.job(early), cluster.job(late)])).toEqual(["n1"]);
    remove(cluster, [early, late]);
    expect(removableJobs(cluster.state, all)).toEqual({ jobs: [] });
  });

  it("include an array after all of its members", () => {
    const cluster = new TestCluster();
    cluster.register("n1");
    const array = cluster.submitArray(2);
    const first = jobId(array + 1);
    cluster.run(first, "n1");
    expect(removableJobs(cluster.state, { ...all, ids: [array] })).toMatchObject({ kind: "refused" });
    cluster.cancel(array);
    cluster.stop(first, "n1");
    expect(removableJobs(cluster.state, { ...all, ids: [array] })).toEqual({ jobs: [first, array] });
    expect(removableJobs(cluster.state, all)).toEqual({ jobs: [first, array] });
    expect(remove(cluster, [first, array])).toEqual({ kind: "applied" });
    expect(removableJobs(cluster.state, { ...all, ids: [array] })).toEqual({ jobs: [] });
  });
});
