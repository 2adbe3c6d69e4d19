import { expect, it } from "vitest";
import type { JobSpec } from "../../model/job/job.ts";
import { RETENTION_MS } from "../../model/job/retention.ts";
import { runningJob, saveCheckpoint } from "../../state/testing/checkpoint.fixture.ts";
import { checkpointStatus } from "./checkpoint-status.ts";

const automatic = { path: "out", savedBy: "everyNode", automatic: true } as const;

it.each<[string, Partial<JobSpec>]>([
  ["no complete checkpoint in out yet", {}],
  ["touch $GPUMESH_CHECKPOINT_MARK on its first node", { checkpoint: { path: "out", savedBy: "firstNode" } }],
  ["so it is not copied", { workingDirectory: "/home/ann" }],
  ["so it is not copied", { checkpoint: { ...automatic, path: "$GPUMESH_JOB_MOUNT_ROOT/nfs/out" } }],
  [
    "no complete checkpoint",
    { workingDirectory: "/home/ann", checkpoint: { ...automatic, path: "$GPUMESH_JOB_TEMP/out" } },
  ],
])("says why a job has no checkpoint: %s", (why, spec) => {
  const { cluster, job } = runningJob(spec);
  expect(checkpointStatus(cluster.state, cluster.job(job), cluster.now)?.whyNone).toContain(why);
});

it("gives the size and holders of the newest checkpoint, beside the problem of a later snapshot", () => {
  const { cluster, job } = runningJob();
  saveCheckpoint(cluster, job);
  const savedAtMs = saveCheckpoint(cluster, job);
  cluster.expire("dev2");
  const record = { ...cluster.job(job), checkpointProblem: "the disk is full" };
  expect(checkpointStatus(cluster.state, record, cluster.now)).toMatchObject({
    savedAtMs,
    bytes: 1_000,
    nodes: ["dev1", "dev2"],
    lostNodes: ["dev2"],
    copies: 1,
    problem: "the disk is full",
    resumableUntilMs: 0,
  });
});

it("two nodes that each hold their own part have one copy", () => {
  const { cluster, job } = runningJob();
  saveCheckpoint(cluster, job);
  const whole = cluster.job(job);
  const parts = ["dev1", "dev2"].map((node) => ({ id: node.repeat(16), bytes: 1, nodes: [node] }));
  const inParts = { ...whole, steps: (whole.steps ?? []).map((step) => ({ ...step, parts })) };
  expect(checkpointStatus(cluster.state, whole, cluster.now)?.copies).toBe(2);
  expect(checkpointStatus(cluster.state, inParts, cluster.now)).toMatchObject({
    nodes: ["dev1", "dev2"],
    copies: 1,
  });
});

it("a job that failed at its time limit can be resumed also after its retention", () => {
  const { cluster, job } = runningJob({ maxRunSeconds: 1 });
  cluster.must({ kind: "endOverdue", at: cluster.now, job, attempt: 1, withNotice: true });
  saveCheckpoint(cluster, job);
  cluster.stop(job);
  const shownAfter = (ms: number) => checkpointStatus(cluster.state, cluster.job(job), cluster.now + ms);
  expect(shownAfter(0)?.resumableUntilMs).toBeGreaterThan(cluster.now);
  expect(shownAfter(RETENTION_MS)?.resumableUntilMs).toBeGreaterThan(cluster.now + RETENTION_MS);
});

it("the checkpoint of a job that has succeeded expires", () => {
  const { cluster, job } = runningJob();
  saveCheckpoint(cluster, job);
  cluster.exit(job, "dev1");
  cluster.stop(job);
  const shownAfter = (ms: number) => checkpointStatus(cluster.state, cluster.job(job), cluster.now + ms);
  expect(shownAfter(RETENTION_MS)?.resumableUntilMs).toBeUndefined();
  expect(shownAfter(RETENTION_MS)?.whyNone).toContain("expired");
});

it.each([
  [10_000, false],
  [25_000, true],
])("a save of 10 s and a copy of %i ms exceed a notice of 30 s: %s", (ms, warns) => {
  const { cluster, job } = runningJob();
  saveCheckpoint(cluster, job);
  for (const node of cluster.state.nodes.values())
    if (node.facts !== null) cluster.state.putNode({ ...node, facts: { ...node.facts, noticeMs: 30_000 } });
  const steps = (cluster.job(job).steps ?? []).map((step) => ({ ...step, copy: { ms, bytes: 1e9 } }));
  const status = checkpointStatus(cluster.state, { ...cluster.job(job), steps, saveMs: 10_000 }, cluster.now);
  expect(status?.problem.includes("a save on notice cannot arrive in time")).toBe(warns);
});
