import { describe, expect, it } from "vitest";
import { clusterOf, gpus, orderByArrival, plan, runFor, secrets, step } from "./cycle.fixture.ts";
import { cycle } from "./cycle.ts";
import { Forecast } from "./explain/decision.ts";
import { feasibility } from "./explain/feasibility.ts";
import { explainWait } from "./explain/wait.ts";
import { withAlternatives } from "../model/job/alternatives.ts";
import { DEFAULT_POOL } from "../model/ids.ts";
import { activeAttempt, type JobSpec } from "../model/job/job.ts";
import { STARVATION_LIMIT_MS } from "./preempt/job-reservations.ts";
import { TestCluster, testSpec } from "../state/testing/cluster.fixture.ts";

const on = (name: string, more: Partial<JobSpec>): Partial<JobSpec> => ({
  gpu: { kind: "name", name },
  ...more,
});
const four = on("A100", gpus(4));
const eight = on("V100", { ...gpus(4), nodeCount: 2 });

/** 4 A100 GPUs on one node, or 8 V100 GPUs on two. */
const either = withAlternatives(testSpec(four), [testSpec(eight)]);

/** Four GPUs on each of three nodes. */
function mixed(): TestCluster {
  const cluster = new TestCluster();
  cluster.register("a1", { gpus: 4, gpu: { name: "NVIDIA A100-SXM4-80GB", memoryMiB: 81_920 } });
  for (const name of ["v1", "v2"])
    cluster.register(name, { gpus: 4, gpu: { name: "Tesla V100-SXM2-16GB", memoryMiB: 16_384 } });
  return cluster;
}

function nodesOf(cluster: TestCluster, job: number): readonly string[] {
  return activeAttempt(cluster.job(job))?.parts.map(({ node }) => node) ?? [];
}

describe("a job with alternatives", () => {
  it("runs by the first one that fits, and by no other until it is queued again", () => {
    const cluster = mixed();
    const holder = runFor(cluster, 1_000, four, "a1");
    const job = cluster.submit(either);
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["v1", "v2"]);
    expect(cluster.job(job).spec).toMatchObject({ ...eight, alternative: 1 });

    cluster.prepare(job);
    cluster.start(job);
    cluster.cancel(holder);
    cluster.stop(holder);
    expect(step(cluster)).toEqual([]);
    cluster.expire("v1");
    cluster.stop(job, "v2");
    expect(cluster.job(job).spec).toEqual(either);
    expect(cluster.job(job).history).toMatchObject([{ nodes: ["v1", "v2"], alternative: 1 }]);
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["a1"]);
  });

  it("avoids a node that cannot prepare it if an alternative can run elsewhere", () => {
    const cluster = clusterOf("a", "b", "c");
    const [three, two] = [3, 2].map((nodeCount) => testSpec({ ...gpus(8), nodeCount }));
    const job = cluster.submit(withAlternatives(three!, [two!]));
    step(cluster);
    cluster.refuse(job, "b", "no mpirun");
    cluster.stop(job, "a", "c");
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["a", "c"]);
    cluster.refuse(job, "a", "no mpirun");
    cluster.stop(job, "c");
    cluster.skip(1_000);
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["a", "b", "c"]);
  });

  it("preempts nobody while one of them fits", () => {
    const cluster = mixed();
    const low = runFor(cluster, 1_000, { ...four, priority: "low" }, "a1");
    const urgent = { ...either, priority: "high" } as const;
    const first = cluster.submit(urgent);
    step(cluster);
    expect(nodesOf(cluster, first)).toEqual(["v1", "v2"]);
    const second = cluster.submit(urgent);
    expect(step(cluster)).toEqual([`job ${second} takes the place of ${low} on a1`]);
  });

  it("preempts others for a later one if it cannot do so for the preferred one", () => {
    const cluster = mixed();
    runFor(cluster, 1_000, { ...four, priority: "high" }, "a1");
    const low = runFor(cluster, 1_000, { ...eight, priority: "low" }, "v1", "v2");
    const job = cluster.submit(either);
    expect(step(cluster)).toEqual([`job ${job} takes the place of ${low} on v1, v2`]);
    expect(cluster.job(job).spec.alternative).toBe(1);
    expect(step(cluster)).toEqual([]);
    cluster.stop(low);
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["v1", "v2"]);
  });

  it("has a place kept for the preferred one, or for another if the preferred one can never run", () => {
    const cluster = mixed();
    runFor(cluster, 1_000, four, "a1");
    runFor(cluster, 1_000, eight, "v1", "v2");
    const job = cluster.submit(either);
    const never = on("H100", gpus(4));
    const other = cluster.submit(withAlternatives(testSpec(never), [testSpec(eight)]));
    cluster.skip(STARVATION_LIMIT_MS);
    expect(step(cluster)).toEqual([`job ${job} takes the place of nobody on a1`]);
    cluster.cancel(job);
    expect(step(cluster)).toEqual([`job ${other} takes the place of nobody on v1, v2`]);
    expect(step(cluster)).toEqual([]);
  });

  it("runs by one that the quota of its workspace allows", () => {
    const cluster = mixed();
    const quota = { workspace: "default", pool: DEFAULT_POOL, gpus: 4 };
    cluster.must({ kind: "setQuota", at: cluster.now, requestId: "quota", quota });
    const job = cluster.submit(withAlternatives(testSpec(eight), [testSpec(four)]));
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["a1"]);
  });

  it("has the rest of its quota kept for a later one too, and other jobs say so", () => {
    const cluster = mixed();
    const quota = { workspace: "default", pool: DEFAULT_POOL, gpus: 8 };
    cluster.must({ kind: "setQuota", at: cluster.now, requestId: "quota", quota });
    runFor(cluster, 1_000, on("A100", gpus(2)), "a1");
    const job = cluster.submit(withAlternatives(testSpec(on("H100", gpus(1))), [testSpec(eight)]));
    cluster.skip(STARVATION_LIMIT_MS);
    const small = cluster.submit(on("A100", gpus(1)));
    expect(step(cluster)).toEqual([]);
    expect(explainWait(cluster.state, small, cluster.now)?.summary).toMatch(/ is reserved for job 2$/);
    cluster.cancel(job);
    expect(step(cluster)).toEqual([`placeGang ${small}`]);
  });

  it("holds back no smaller job, and each task of an array chooses for itself", () => {
    const cluster = mixed();
    orderByArrival(cluster);
    const array = cluster.submitArray(3, null, either);
    const small = cluster.submit(on("V100", gpus(1)));
    step(cluster);
    expect([1, 2, 3].map((nth) => nodesOf(cluster, array + nth))).toEqual([["a1"], ["v1", "v2"], []]);
    expect(nodesOf(cluster, small)).toEqual([]);
    const next = cluster.submit(on("V100", { shape: { kind: "share", gpus: 0, slots: 1 } }));
    step(cluster);
    expect(nodesOf(cluster, next)).toEqual(["v1"]);
  });

  it("says what each of them lacks, and the plan names the one by which it starts", () => {
    const cluster = mixed();
    const forecast = (): Forecast =>
      new Forecast(cluster.state, cluster.now, (view, now) => cycle(view, now, secrets()));
    runFor(cluster, 1_000, four, "a1");
    const job = cluster.submit(either);
    expect(forecast().ofJob(cluster.job(job))).toMatchObject({ kind: "starts", alternative: 1 });

    runFor(cluster, 1_000, on("V100", gpus(4)), "v1");
    expect(plan(cluster)).toEqual([]);
    const reason = explainWait(cluster.state, job, cluster.now);
    expect(reason?.summary).toMatch(/^needs 1 node with 4 free A100 GPUs and .*; 0 of 3 nodes fit now: a1: /);
    expect(reason?.summary).toMatch(
      /; or else 2 nodes with 4 free V100 GPUs and .* each \(1 available now\)$/,
    );
  });

  it("is refused only if none of them could ever run", () => {
    const { state } = mixed();
    const many = testSpec({ ...eight, nodeCount: 3 });
    expect(feasibility(state, withAlternatives(many, [testSpec(four)]))).toEqual([]);
    const faults = feasibility(state, withAlternatives(many, [testSpec(on("A100", gpus(5)))]));
    expect(faults.map(({ path }) => path)).toEqual(["nodes", "alternatives[0].gpus"]);
  });
});
