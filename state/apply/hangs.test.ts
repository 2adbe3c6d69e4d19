import { expect, it } from "vitest";
import type { JobSpec } from "../../model/job/job.ts";
import { eventOfJob } from "../events/job-events.ts";
import { runningJob, saveCheckpoint } from "../testing/checkpoint.fixture.ts";

function scenario(spec: Partial<JobSpec>) {
  const { cluster, job } = runningJob(spec);
  /** Reports a hang after some minutes, and returns the kind of its event. */
  const hang = (minutes = 10, since = cluster.now) => {
    const before = cluster.job(job);
    cluster.skip(minutes * 60_000);
    cluster.apply({ kind: "noteHang", at: cluster.now, job, attempt: before.attempts, since });
    return eventOfJob(cluster.state, before, cluster.job(job))?.kind;
  };
  return { cluster, job, hang };
}

it("by default each hang is one event, and the job continues", () => {
  const { cluster, job, hang } = scenario({});
  const since = cluster.now;
  expect([hang(10, since), hang(10, since + 5), hang()]).toEqual(["job.hung", undefined, "job.hung"]);
  expect(cluster.job(job).state.kind).toBe("running");
});

it.each([
  ["fail", 0, 1, "it hung at"],
  ["restart", 0, 3, "3 times with no checkpoint"],
  ["restart", 5, 7, "3 times with no checkpoint"],
  ["restart", 99, 20, "it hung 20 times"],
] as const)(
  "with %s, a job that saves in %i attempts and always hangs fails in attempt %i",
  (onHang, saves, attempts, why) => {
    const { cluster, job, hang } = scenario({ onHang, maxRetries: 50 });
    for (let attempt = 1; attempt <= attempts; attempt++) {
      if (attempt > 1) cluster.run(job, "dev1");
      if (attempt <= saves) saveCheckpoint(cluster, job);
      expect(hang()).toBe("job.hung");
      cluster.stop(job);
    }
    const state = { kind: "failed", exitCode: 124, reason: expect.stringContaining(why) };
    expect(cluster.job(job)).toMatchObject({ state, failures: 0, used: { evictions: 0 } });
  },
);

it("a checkpoint or a cancel that is committed first wins", () => {
  const { cluster, job, hang } = scenario({ onHang: "restart" });
  saveCheckpoint(cluster, job);
  expect(hang(9)).toBeUndefined();
  cluster.cancel(job);
  expect(hang()).toBeUndefined();
  cluster.stop(job);
  expect(cluster.job(job).state.kind).toBe("cancelled");
});
