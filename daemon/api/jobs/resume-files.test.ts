import { beforeEach, expect, it } from "vitest";
import type { JobId } from "../../../model/ids.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { checkpointStatus } from "../../../scheduler/explain/checkpoint-status.ts";
import { listWarnings } from "../../../state/job-warnings.ts";
import { jobRequest } from "../api.fixture.ts";
import { ChainBench, PROJECT } from "./chain.fixture.ts";
import { changeJob } from "./change-job.ts";
import { rerunJob } from "./resubmit-job.ts";
import { submitJobs } from "./submit-calls.ts";

let mesh: ChainBench;
beforeEach(() => void (mesh = new ChainBench()));

const OUT = { checkpoint: "out" };
const PREPARATION: Partial<CheckpointRecord> = { isPreparation: true, ownPaths: ["preds.jsonl"] };
const tree = (digit: string, ...nodes: string[]) => [{ id: digit.repeat(64), bytes: 1, nodes }];
const warningsOf = (job: JobId) => listWarnings(mesh.cluster.state, mesh.cluster.job(job)).join("\n");
const statusOf = (job: JobId) =>
  checkpointStatus(mesh.cluster.state, mesh.cluster.job(job), mesh.cluster.now);

function snapshot(job: JobId, facts: Partial<CheckpointRecord> = {}, generation = 2): void {
  const { cluster } = mesh;
  cluster.skip(1_000);
  const [at, { number: attempt }] = [cluster.now, cluster.attempt(job)];
  const step = { name: `${job}.${attempt}.${generation}`, at, attempt, parts: tree("1", "n1", "n2") };
  const change = { ...step, snapshot: { generation, kind: "quiet" }, ...facts } as const;
  cluster.must({ kind: "noteCheckpoint", at, job, step: change });
}

async function start(facts: Partial<CheckpointRecord>): Promise<JobId> {
  const job = await mesh.submit(OUT);
  mesh.cluster.run(job, "n1");
  snapshot(job, facts);
  return job;
}

function end(job: JobId, exitCode: number): void {
  mesh.cluster.exit(job, "n1", exitCode);
  mesh.cluster.stop(job, "n1");
}

async function restart(job: JobId): Promise<void> {
  const request = { requestId: mesh.nextRequestId(), jobId: job, action: "requeue" } as const;
  await changeJob(mesh.context, request, mesh.user);
  mesh.cluster.stop(job);
  mesh.cluster.run(job, "n2");
}

it("a snapshot from before the directory's first file is not shown as a checkpoint", async () => {
  const job = await start(PREPARATION);
  expect(statusOf(job)).not.toHaveProperty("savedAtMs");
  expect(statusOf(job)?.whyNone).toMatch(/no file in out.*--checkpoint \.$/);
  snapshot(job, {}, 3);
  expect(statusOf(job)?.savedAtMs).toBeGreaterThan(0);
});

it("a restart on a fresh copy has a warning that outlasts its saves", async () => {
  const job = await start(PREPARATION);
  expect(warningsOf(job)).toBe("");
  await restart(job);
  for (const generation of [2, 3, 4, 5]) snapshot(job, {}, generation);
  expect(warningsOf(job)).toMatch(/^attempt 2 .*starts over.*preds\.jsonl.*no file in out.*--checkpoint \.$/);
});

it("a restart from a save has no warning", async () => {
  const job = await start(PREPARATION);
  snapshot(job, {}, 3);
  await restart(job);
  expect(warningsOf(job)).toBe("");
});

it("no job resumes one that was stopped while it prepared", async () => {
  const first = await start(PREPARATION);
  end(first, 1);
  const ways =
    /no file in its checkpoint directory.*gpumesh job rerun 1;.*gpumesh job files get 1 --checkpoint/;
  await expect(mesh.rerun(first, {}, { resume: true })).rejects.toThrow(ways);
  await expect(mesh.submit({ ...OUT, resumeFrom: first })).rejects.toThrow(ways);
});

it("a job that has waited for such a one does not start", async () => {
  const first = await start(PREPARATION);
  const second = await mesh.submit({ ...OUT, resumeFrom: first });
  end(first, 1);
  expect(mesh.cluster.job(second).state).toMatchObject({
    kind: "cancelled",
    reason: expect.stringContaining("no file in its checkpoint directory"),
  });
});

it("a job that has succeeded passes its files on, although its directory is empty", async () => {
  const first = await start(PREPARATION);
  end(first, 0);
  expect(mesh.train(await mesh.submit({ ...OUT, resumeFrom: first }))).toBe("1.1.2");
});

it.each(["submit", "rerun"])("a %s from a partial copy warns at once, and for good", async (way) => {
  const first = await start({ parts: tree("1", "n1"), directoryParts: tree("a", "n1", "n2") });
  end(first, 1);
  mesh.cluster.lose("n1");
  const [requestId, file] = [mesh.nextRequestId(), { command: "train", ...OUT, resumeFrom: first }];
  const jobs = [{ ...jobRequest(requestId, JSON.stringify(file)), code: { ...PROJECT, nodes: ["n2"] } }];
  const rerun = { requestId, jobId: first, set: [], env: [], failed: false, resume: true, resumeArgs: "" };
  const reply =
    way === "submit"
      ? (await submitJobs(mesh.context, { jobs }, mesh.user)).jobs?.[0]
      : await rerunJob(mesh.context, rerun, mesh.user);
  expect(reply?.warning).toContain("without the files beside out");
  const next = reply?.jobId as JobId;
  mesh.cluster.run(next, "n2");
  for (const generation of [2, 3, 4, 5]) snapshot(next, { parts: tree("2", "n2") }, generation);
  expect(warningsOf(next)).toContain("without the files beside out");
});
