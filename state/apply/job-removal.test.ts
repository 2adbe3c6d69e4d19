import { describe, expect, it } from "vitest";
import { jobId, type JobId } from "../../model/ids.ts";
import { SUMS_OF_DAY_MAX } from "../../model/job/day-sums.ts";
import { canonicalState } from "../digest.ts";
import { recordsOf, restoreState } from "../records.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const remove = (cluster: TestCluster, ...jobs: readonly number[]) =>
  cluster.apply({
    kind: "removeJobs",
    at: cluster.now,
    requestId: `remove-${jobs.join("-")}-${cluster.now}`,
    jobs: jobs.map(jobId),
    by: "alice",
  });

function clusterWith(name: string, spec = {}): { readonly cluster: TestCluster; readonly job: JobId } {
  const cluster = new TestCluster();
  cluster.register("n1", { gpus: 2 });
  const job = cluster.submit({ name, environment: [{ name: "BIG", value: "x".repeat(999) }], ...spec });
  return { cluster, job };
}

function finish(cluster: TestCluster, job: JobId, code = 0): void {
  cluster.run(job, "n1");
  cluster.skip(60_000);
  cluster.exit(job, "n1", code);
  cluster.stop(job, "n1");
}

describe("removing jobs", () => {
  it("keeps the number, the name and the outcome, and drops the rest", () => {
    const { cluster, job } = clusterWith("train");
    finish(cluster, job, 3);
    const { state } = cluster.job(job);
    expect(remove(cluster, job)).toEqual({ kind: "applied" });
    const record = cluster.job(job);
    expect(record.state).toBe(state);
    expect(record.removed).toMatchObject({ by: "alice" });
    expect(record.spec.name).toBe("train");
    expect(JSON.stringify(record).length).toBeLessThan(1_500);
    expect(canonicalState(restoreState(recordsOf(cluster.state), cluster.state.version))).toBe(
      canonicalState(cluster.state),
    );
  });

  it("removes nothing if one of them has not ended", () => {
    const { cluster, job } = clusterWith("train");
    finish(cluster, job);
    const waiting = cluster.submit({});
    expect(remove(cluster, job, waiting)).toMatchObject({
      reason: `job ${waiting} is queued, so nothing was removed; to end it: gpumesh job cancel ${waiting}`,
    });
    expect(cluster.job(job).removed).toBeUndefined();
    expect(remove(cluster, 99)).toMatchObject({ code: "not-found" });
  });

  it("still lets jobs follow a removed one", () => {
    const { cluster, job } = clusterWith("first");
    finish(cluster, job);
    remove(cluster, job);
    const next = cluster.submit({ after: [{ rule: "afterok", job }] });
    expect(cluster.job(next).state).toMatchObject({ kind: "queued", notBefore: null });
    const spec = cluster.job(next).spec;
    const never = { kind: "submitJob", at: cluster.now, requestId: "never", submittedBy: "bob" } as const;
    expect(
      cluster.apply({ ...never, spec: { ...spec, after: [{ rule: "afternotok", job }] } }),
    ).toMatchObject({
      kind: "refused",
      reason: `afternotok:${job} can never be satisfied: job ${job} has succeeded`,
    });
  });

  it("adds what they have used to the sums of the day", () => {
    const { cluster, job } = clusterWith("train", { shape: { kind: "share", gpus: 2, slots: 1 } });
    finish(cluster, job);
    remove(cluster, job);
    const again = cluster.submit({ name: "train", shape: { kind: "share", gpus: 2, slots: 1 } });
    finish(cluster, again, 1);
    remove(cluster, again);
    remove(cluster, again);
    const [day] = cluster.state.days.values();
    expect(day?.sums).toEqual([
      expect.objectContaining({ name: "train", jobs: 2, succeeded: 1, runSeconds: 124, gpuSeconds: 256 }),
    ]);
  });

  it("keeps the sums of a day short", () => {
    const { cluster } = clusterWith("waits");
    const jobs = Array.from({ length: SUMS_OF_DAY_MAX + 5 }, (_, n) => cluster.submit({ name: `job-${n}` }));
    for (const job of jobs) cluster.cancel(job);
    remove(cluster, ...jobs);
    const [{ sums } = { sums: [] }] = cluster.state.days.values();
    expect(sums).toHaveLength(SUMS_OF_DAY_MAX + 1);
    expect(sums.at(-1)).toMatchObject({ name: "", jobs: 5 });
  });

  it("removes an array once all of its members have ended", () => {
    const { cluster } = clusterWith("waits");
    const array = cluster.submitArray(3);
    expect(remove(cluster, array)).toMatchObject({ kind: "refused" });
    cluster.cancel(array);
    expect(remove(cluster, array, array + 1, array + 2)).toEqual({ kind: "applied" });
    expect(cluster.state.array(array)?.removed).toBeDefined();
  });
});
