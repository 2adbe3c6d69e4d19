import { expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import { RETENTION_MS } from "../model/job/retention.ts";
import { runningJob, saveCheckpoint } from "./testing/checkpoint.fixture.ts";
import type { TestCluster } from "./testing/cluster.fixture.ts";

function resume(cluster: TestCluster, job: JobId): JobId {
  const { spec } = cluster.job(job);
  return cluster.submit({ ...spec, resumes: { job, first: spec.resumes?.first ?? job } });
}

function cancelledJob() {
  const { cluster, job } = runningJob();
  const savedAt = saveCheckpoint(cluster, job);
  cluster.cancel(job);
  cluster.stop(job);
  return { cluster, job, savedAt };
}

it("a resumed job starts from the checkpoint, also through a job that never ran", () => {
  const { cluster, job, savedAt } = cancelledJob();
  const second = resume(cluster, job);
  cluster.cancel(second);
  const third = resume(cluster, second);
  cluster.place(third, "dev2");
  expect(cluster.attempt(third).from).toMatchObject({ at: savedAt, attempt: 0 });
});

it("refuses to resume a job that runs, or that ended with no checkpoint", () => {
  const { cluster, job } = runningJob();
  expect(() => resume(cluster, job)).toThrow("job 1 is still running");
  cluster.exit(job, "dev1", 1);
  cluster.stop(job);
  expect(() => resume(cluster, job)).toThrow("job 1 ended with no checkpoint");
});

it("one job at a time continues a run, also after its retention", () => {
  const { cluster, job } = cancelledJob();
  const second = resume(cluster, job);
  expect(() => resume(cluster, job)).toThrow("job 2 is already continuing this run");
  cluster.cancel(second);
  cluster.cancel(resume(cluster, job));
  cluster.skip(RETENTION_MS);
  cluster.cancel(resume(cluster, job));
});

it("the checkpoint of a job that has succeeded expires", () => {
  const { cluster, job } = runningJob();
  saveCheckpoint(cluster, job);
  cluster.exit(job, "dev1");
  cluster.stop(job);
  cluster.skip(RETENTION_MS);
  expect(() => resume(cluster, job)).toThrow("the checkpoint of job 1 expired");
});

it("a removed job gives neither a checkpoint nor inputs", () => {
  const { cluster, job } = cancelledJob();
  cluster.must({ kind: "removeJobs", at: cluster.now, requestId: "remove-1", jobs: [job], by: "alice" });
  expect(() => resume(cluster, job)).toThrow("job 1 was removed");
  expect(() => cluster.submit({ inputsFrom: [job] })).toThrow("job 1 was removed");
});
