import { describe, expect, it } from "vitest";
import { jobId, type JobId } from "../../model/ids.ts";
import { memberId } from "../../model/job/job-array.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

function clusterOfOne(): TestCluster {
  const cluster = new TestCluster();
  cluster.register("dev1");
  return cluster;
}

const cancel = { kind: "cancelJob", at: 9, requestId: "cancel-it", job: jobId(1), by: "bob" } as const;

describe("submitJob", () => {
  it("numbers jobs from 1", () => {
    const cluster = clusterOfOne();
    expect([cluster.submit(), cluster.submit()]).toEqual([1, 2]);
  });

  it("gives the same job for the same request, even after that job has ended", () => {
    const cluster = clusterOfOne();
    const job = cluster.submit({}, "r1");
    cluster.cancel(job);
    expect(cluster.submit({ name: "other" }, "r1")).toBe(job);
    expect(cluster.state.jobs.size).toBe(1);
  });
});

describe("cancelJob", () => {
  it("ends a queued job at once", () => {
    const cluster = clusterOfOne();
    cluster.submit();
    cluster.must(cancel);
    expect(cluster.job(1).state).toEqual({ kind: "cancelled", endedAt: 9, reason: "cancelled by bob" });
  });

  it("ends a running job once its attempt is proven gone", () => {
    const cluster = clusterOfOne();
    const job = cluster.submit();
    cluster.run(job, "dev1");
    cluster.cancel(job);
    expect(cluster.job(1).state).toMatchObject({ kind: "terminating", outcome: { kind: "cancel" } });
    cluster.stop(job);
    expect(cluster.job(1).state).toMatchObject({ kind: "cancelled", reason: "cancelled by alice" });
  });

  it("cancels a job that was about to be tried again", () => {
    const cluster = clusterOfOne();
    const job = cluster.submit({ maxRetries: 1 });
    cluster.run(job, "dev1");
    cluster.exit(job, "dev1", 1);
    cluster.cancel(job);
    cluster.stop(job);
    expect(cluster.job(1)).toMatchObject({ state: { kind: "cancelled" }, failures: 0 });
  });

  it("says why there is nothing left to cancel", () => {
    const cluster = clusterOfOne();
    expect(cluster.apply(cancel)).toMatchObject({ code: "not-found", reason: "there is no job 1" });
    const job = cluster.submit();
    cluster.run(job, "dev1");
    cluster.exit(job, "dev1");
    expect(cluster.apply(cancel)).toMatchObject({
      code: "impossible",
      reason:
        "job 1 cannot be cancelled: it has succeeded, and its processes are being stopped; to end it now: gpumesh job cancel 1 --now",
    });
    cluster.stop(job);
    expect(cluster.apply(cancel)).toMatchObject({
      code: "impossible",
      reason: "job 1 cannot be cancelled: it has already succeeded",
    });
  });
});

it("a job is killed on request, even in its grace period, but only once", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const [running, ending, failed] = [
    cluster.submit(),
    cluster.submit(),
    cluster.submit({ maxRunSeconds: 60 }),
  ];
  for (const job of [running, ending, failed]) cluster.run(job, "dev1");
  cluster.cancel(ending);
  expect(cluster.apply({ ...cancel, job: ending })).toMatchObject({
    reason: expect.stringMatching(/being cancelled.*; to end it now: gpumesh job cancel 2 --now$/),
  });
  cluster.skip(60_000);
  cluster.must({ kind: "endOverdue", at: cluster.now, job: failed, attempt: 1, withNotice: true });
  for (const job of [running, ending, failed]) {
    const now = { ...cancel, at: cluster.now, job, now: true } as const;
    cluster.must({ ...now, requestId: `now-${job}` });
    expect(cluster.job(job).state).toMatchObject({ kind: "terminating", graceMs: 0 });
    expect(cluster.apply({ ...now, requestId: `again-${job}` })).toMatchObject({ code: "impossible" });
    cluster.stop(job);
  }
  const ends = [running, ending, failed].map((job) => cluster.job(job).state.kind);
  expect(ends).toEqual(["cancelled", "cancelled", "failed"]);
});

it("spares what has started when only queued jobs are to be cancelled", () => {
  const on = new TestCluster();
  on.register("n1");
  const [single, array] = [on.submit(), on.submitArray(2)];
  const cancel = (job: JobId) =>
    on.apply({ kind: "cancelJob", at: on.now, requestId: `c${job}`, job, by: "alice", onlyQueued: true });
  const tasks = [memberId(array, 0), memberId(array, 1)];
  on.run(single, "n1");
  on.run(tasks[0]!, "n1");
  expect(JSON.stringify(cancel(single))).toContain("is running by now");
  cancel(array);
  expect([single, ...tasks].map((id) => on.job(id).state.kind)).toEqual(["running", "running", "cancelled"]);
});
