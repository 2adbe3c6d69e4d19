import { expect, it } from "vitest";
import { nodeId, type JobId } from "../../model/ids.ts";
import { memberId } from "../../model/job/job-array.ts";
import { DISK_FILLED_BY } from "../../model/job/part-report.ts";
import { isPurged, nextPurge } from "../apply/purge.ts";
import { missingSource } from "../source-jobs.ts";
import { TestCluster, testExit, testSpec } from "../testing/cluster.fixture.ts";
import { decideDeletion } from "./gate.ts";
import { CatalogueLookup } from "./lookup.ts";
import { keepsContent } from "./plan.fixture.ts";

const DAY_MS = 86_400_000;
const content = (digit: string, ...nodes: string[]) => ({ id: digit.repeat(64), bytes: 1, nodes });

function meshOf(...names: string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name, { spot: name.startsWith("spot") });
  return cluster;
}

function savingJob(cluster: TestCluster, node: string): JobId {
  const job = cluster.submit({ code: content("c", "a"), checkpoint: { path: "out", savedBy: "firstNode" } });
  cluster.run(job, node);
  save(cluster, job, "1", node, "b");
  return job;
}

function save(cluster: TestCluster, job: JobId, digit: string, ...nodes: string[]): void {
  const snapshot = { generation: Number(digit) + 1, kind: "quiet" } as const;
  const step = {
    name: digit,
    at: cluster.now,
    attempt: cluster.attempt(job).number,
    parts: [content(digit, ...nodes)],
    snapshot,
  };
  cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
}

const kept = ({ state, now }: TestCluster, node: string, digits: string): string =>
  digits.replaceAll(/./g, (digit) => (keepsContent(state, node, digit.repeat(64), now) ? digit : ""));

it("keeps the last checkpoint and the code of a cancelled job until it is removed", () => {
  const cluster = meshOf("a", "b");
  const job = savingJob(cluster, "a");
  save(cluster, job, "2", "a", "b");
  cluster.cancel(job);
  cluster.stop(job);
  expect(kept(cluster, "a", "c12")).toBe("c12");
  cluster.skip(400 * DAY_MS);
  expect(kept(cluster, "a", "c12")).toBe("c2");
  expect(missingSource(cluster.state, testSpec({ resumes: { job, first: job } }), cluster.now)).toBeNull();
  cluster.must({ kind: "removeJobs", at: cluster.now, requestId: "remove", jobs: [job], by: "ann" });
  expect(kept(cluster, "a", "c12")).toBe("");
});

it.each([
  ["a", false, ""],
  ["a", true, "1"],
  ["spot", false, "1"],
])("lets a checkpoint expire only if the results on %s (lost: %s) are safe", (node, isLost, left) => {
  const cluster = meshOf("a", "b", "spot");
  const job = savingJob(cluster, node);
  cluster.exit(job, node);
  cluster.stop(job);
  cluster.skip(8 * DAY_MS);
  if (isLost) cluster.expire(node);
  expect(kept(cluster, "b", "1")).toBe(left);
});

it("keeps the last replicated checkpoint while newer ones have one copy", () => {
  const cluster = meshOf("a", "b");
  const job = savingJob(cluster, "a");
  for (const digit of "234") save(cluster, job, digit, "a");
  expect(kept(cluster, "a", "1234")).toBe("134");
  save(cluster, job, "5", "a", "b");
  expect(kept(cluster, "a", "12345")).toBe("45");
});

it("supersedes a checkpoint directory once the next attempt's save is safe", () => {
  const cluster = meshOf("a", "b", "spot");
  const job = savingJob(cluster, "a");
  const decide = () =>
    decideDeletion(new CatalogueLookup(cluster.state, cluster.now), nodeId("a"), {
      kind: "checkpointDirectory",
      id: `${job}.1`,
    });
  cluster.stop(job);
  cluster.run(job, "spot");
  expect(decide().kind).toBe("keep");
  save(cluster, job, "2", "spot");
  expect(decide().kind).toBe("keep");
  save(cluster, job, "3", "spot", "b");
  expect(decide()).toEqual({ kind: "superseded", generation: 2 });
});

it.each(["scaleDown", "removal", "eviction"] as const)("counts no silent or departing holder: %s", (kind) => {
  const cluster = meshOf("a", "b", "c");
  const set = { ...content("e", "a", "b"), files: 1 };
  cluster.must({
    kind: "setDataSet",
    at: cluster.now,
    requestId: "put",
    name: "set",
    content: set,
    by: "ann",
  });
  const decide = (...others: string[]) => {
    const lookup = new CatalogueLookup(cluster.state, cluster.now);
    return decideDeletion(lookup, nodeId("a"), { kind, goesWith: new Set(others.map(nodeId)) }).kind;
  };
  const { id: node, session } = cluster.node("b");
  const check = () => {
    expect([decide("c"), decide("b")]).toEqual(["delete", "keep"]);
    cluster.must({ kind: "noteSilence", at: cluster.now, node, session, reason: "no heartbeat" });
    expect(decide()).toBe("keep");
    cluster.must({ kind: "noteSilence", at: cluster.now, node, session, reason: null });
  };
  check();
  cluster.expire("a");
  check();
  cluster.skip(DAY_MS);
  check();
});

it("keeps a copy that is not on record while the holder is silent", () => {
  const cluster = meshOf("a", "b");
  save(cluster, savingJob(cluster, "a"), "2", "a");
  expect(kept(cluster, "b", "2")).toBe("");
  const { id: node, session } = cluster.node("a");
  cluster.must({ kind: "noteSilence", at: cluster.now, node, session, reason: "no heartbeat" });
  expect(kept(cluster, "b", "2")).toBe("2");
});

it("uses no retry for a job that fails on a disk which another has filled", () => {
  const cluster = meshOf("a", "b");
  const job = savingJob(cluster, "a");
  cluster.must(
    cluster.report(job, "a", {
      kind: "stopped",
      exits: [{ ...testExit(1), reason: `${DISK_FILLED_BY} job 7` }],
    }),
  );
  expect(cluster.job(job)).toMatchObject({
    failures: 0,
    state: { kind: "queued", because: "task-0 on node a failed after the disk was filled by job 7" },
  });
});

it("purges a removed array with its tasks after a month, and never uses their numbers again", () => {
  const cluster = meshOf("a");
  const array = cluster.submitArray(2);
  cluster.run(memberId(array, 0), "a");
  cluster.cancel(array);
  cluster.stop(memberId(array, 0));
  cluster.must({
    kind: "removeJobs",
    at: cluster.now,
    requestId: "remove",
    jobs: [memberId(array, 0), array],
    by: "ann",
  });
  cluster.skip(31 * DAY_MS);
  expect(nextPurge(cluster.state, cluster.now)).toBeNull();
  const newer = cluster.submit();
  cluster.must(nextPurge(cluster.state, cluster.now) ?? expect.unreachable());
  expect([...cluster.state.jobNumbers()]).toEqual([newer]);
  expect(isPurged(cluster.state, memberId(array, 0))).toBe(true);
});

it.each([31, -31])("counts no time for a jump of the clock by %d days", (days) => {
  const cluster = meshOf("a", "b");
  const job = savingJob(cluster, "a");
  cluster.skip(days * DAY_MS);
  cluster.must({ kind: "noteClockJump", at: cluster.now, byMs: days * DAY_MS });
  cluster.exit(job, "a");
  cluster.stop(job);
  expect(cluster.job(job).used).toMatchObject({ runSeconds: 4, gpuSeconds: 6 });
});
