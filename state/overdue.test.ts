import { expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { STALLS_MAX } from "./outcome.ts";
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

const MINOR = { snapshot: { generation: 2, kind: "minor" }, resultBytes: 1_000 } as const;
const PASSED_OVER = {
  snapshot: { generation: 2, kind: "quiet" },
  marking: "active",
  hasNewWeights: true,
} as const;

/** After a first attempt with a save, each takes one snapshot and reaches its limit. Stops after 30 of them. */
function runToLimits(labels: (nth: number) => Partial<CheckpointRecord>) {
  const { cluster, job } = runningJob(requeues);
  for (let nth = 0; nth < 30 && cluster.job(job).state.kind !== "failed"; nth++) {
    if (nth > 0) cluster.run(job, "dev1");
    const parts = [{ id: "a".repeat(64), bytes: 1_000, nodes: ["dev1", "dev2"] }];
    const step = { name: String(nth), at: cluster.now, attempt: nth + 1, parts, resultBytes: 1_000 };
    cluster.must({
      kind: "noteCheckpoint",
      at: cluster.now,
      job,
      step: { ...step, ...(nth > 0 && labels(nth)) },
    });
    reachLimit(cluster, job);
    cluster.stop(job);
  }
  return cluster.job(job);
}

it("requeues a job for as long as it appends results, although they look like a log", () => {
  const job = runToLimits((nth) => ({ ...MINOR, resultBytes: 1_000 + nth }));
  expect(job).toMatchObject({ attempts: 30, state: { kind: "queued" } });
});

it("counts only the attempts in a row that have added nothing", () => {
  const job = runToLimits((nth) => ({ ...MINOR, resultBytes: 1_000 + Math.min(nth, 8) }));
  expect(job).toMatchObject({ attempts: 9 + STALLS_MAX, state: { kind: "failed" } });
});

it("requeues a job whose work is passed over, with a warning", () => {
  const job = runToLimits((nth) => (nth % STALLS_MAX === 0 ? {} : PASSED_OVER));
  expect(job).toMatchObject({ attempts: 30, state: { kind: "queued" } });
  expect(job.warnings?.at(-1)).toMatchObject({ kind: "newerSnapshot", attempt: 30 });
});

it.each([
  ["changes only its logs", MINOR, "save more often"],
  ["always goes back to the same save", PASSED_OVER, "mark its last save"],
] as const)("does not requeue a job for ever that %s", (_, labels, cure) => {
  const { attempts, state, history } = runToLimits(() => labels);
  expect(history[1]?.outcome).toMatchObject({ kind: "retry", reason: expect.stringContaining(cure) });
  expect(attempts).toBe(1 + STALLS_MAX);
  expect(state).toMatchObject({ kind: "failed", exitCode: 124, reason: expect.stringContaining(cure) });
});

it("counts an attempt as stalled that has written only beside its checkpoint directory, and names the way out", () => {
  const job = runToLimits((nth) => ({ ...MINOR, resultBytes: 1_000 + nth, isPreparation: true }));
  const reason = expect.stringMatching(/no file in out\b.*--checkpoint \.$/);
  expect(job.history[1]?.outcome).toMatchObject({ kind: "retry", cause: { isStalled: true }, reason });
  expect(job).toMatchObject({ attempts: 1 + STALLS_MAX, state: { kind: "failed", exitCode: 124, reason } });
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
  const reason = "time limit (60 s) exceeded";
  const cluster = new TestCluster();
  cluster.register("dev1");
  const job = cluster.submit({ maxRunSeconds: 60 });
  cluster.run(job, "dev1");
  reachLimit(cluster, job);
  cluster.stop(job);
  expect(cluster.job(job).state).toMatchObject({ kind: "failed", reason });
});
