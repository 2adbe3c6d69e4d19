import { expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import { runningJob, saveCheckpoint } from "./testing/checkpoint.fixture.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

const requeues = { maxRunSeconds: 60, onTimeLimit: "requeue" } as const;

function reachLimit(cluster: TestCluster, job: JobId): void {
  cluster.skip(60_000);
  const attempt = cluster.attempt(job).number;
  cluster.must({ kind: "endOverdue", at: cluster.now, job, attempt, withNotice: true });
}

it("requeues a job for as long as each attempt makes a checkpoint, also in its grace period", () => {
  const { cluster, job } = runningJob({ ...requeues, stopGrace: "2m" });
  let savedAt = 0;
  for (let nth = 0; nth < 30; nth++) {
    if (nth % 2 === 0) savedAt = saveCheckpoint(cluster, job);
    reachLimit(cluster, job);
    expect(cluster.job(job).state).toMatchObject({ kind: "terminating", graceMs: 120_000 });
    if (nth % 2 === 1) savedAt = saveCheckpoint(cluster, job);
    cluster.stop(job);
    expect(cluster.job(job)).toMatchObject({
      state: { notBefore: null },
      failures: 0,
      used: { evictions: 0 },
    });
    cluster.run(job, "dev1");
  }
  reachLimit(cluster, job);
  cluster.stop(job);
  const { state, history } = cluster.job(job);
  expect(state).toMatchObject({ kind: "failed", exitCode: 124 });
  expect(state).toHaveProperty("reason", expect.stringContaining("no new checkpoint"));
  expect(history.at(-1)?.resumedFromAt).toBe(savedAt);
});

it("a cancel in the grace period ends the job, and an inherited checkpoint is not a new one", () => {
  const { cluster, job } = runningJob(requeues);
  saveCheckpoint(cluster, job);
  reachLimit(cluster, job);
  cluster.cancel(job);
  cluster.stop(job);
  expect(cluster.job(job).state.kind).toBe("cancelled");
  const next = cluster.submit({ ...cluster.job(job).spec, resumes: { job, first: job } });
  cluster.run(next, "dev1");
  reachLimit(cluster, next);
  cluster.stop(next);
  expect(cluster.job(next).state.kind).toBe("failed");
});

it("does not requeue a job at its deadline", () => {
  const { cluster, job } = runningJob({ onTimeLimit: "requeue", deadline: new TestCluster().now + 60_000 });
  saveCheckpoint(cluster, job);
  reachLimit(cluster, job);
  cluster.stop(job);
  expect(cluster.job(job).state).toMatchObject({ kind: "failed", exitCode: 124 });
});

it("names the time limit that a job has exceeded", () => {
  const reason = "time limit (60 s) exceeded (maxWallClockTime)";
  const cluster = new TestCluster();
  cluster.register("dev1");
  const job = cluster.submit({ maxRunSeconds: 60 });
  cluster.run(job, "dev1");
  reachLimit(cluster, job);
  cluster.stop(job);
  expect(cluster.job(job).state).toMatchObject({ kind: "failed", reason });
});
