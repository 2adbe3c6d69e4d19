import { describe, expect, it, vi } from "vitest";
import { clusterOf, gpus, plan, step } from "../cycle.fixture.ts";
import { nextDue } from "../cycle.ts";
import { withAlternatives } from "../../model/job/alternatives.ts";
import type { JobId } from "../../model/ids.ts";
import { activeAttempt, type JobSpec } from "../../model/job/job.ts";
import { testSpec, type TestCluster } from "../../state/testing/cluster.fixture.ts";

const HOUR_MS = 3_600_000;

/** All GPUs of three nodes, or of two. After an hour on two nodes it may move up to three. */
function elastic(more: Partial<JobSpec> = {}): JobSpec {
  const on = (nodeCount: number): JobSpec =>
    testSpec({ ...gpus(8), moveUpAfterSeconds: 3_600, ...more, nodeCount });
  return withAlternatives(on(3), [on(2)]);
}

function nodesOf(cluster: TestCluster, job: JobId): readonly string[] {
  return activeAttempt(cluster.job(job))?.parts.map(({ node }) => node) ?? [];
}

/** The job runs on two of three nodes, and the job on the third one has just ended. */
function onTwoOfThree(spec: JobSpec): { readonly cluster: TestCluster; readonly job: JobId } {
  const cluster = clusterOf("a", "b", "c");
  const holder = cluster.submit(gpus(8));
  cluster.run(holder, "c");
  const job = begin(cluster, spec);
  expect(nodesOf(cluster, job)).toEqual(["a", "b"]);
  cluster.cancel(holder);
  cluster.stop(holder);
  return { cluster, job };
}

function begin(cluster: TestCluster, spec: JobSpec): JobId {
  const job = cluster.submit(spec);
  step(cluster);
  cluster.prepare(job);
  cluster.start(job);
  return job;
}

describe("a job that moves up", () => {
  it("ends once an earlier alternative fits, and goes on by that one", () => {
    const { cluster, job } = onTwoOfThree(elastic());
    expect(step(cluster)).toEqual([]);
    const { state } = cluster.job(job);
    const startedAt = state.kind === "running" ? state.startedAt : 0;
    expect(nextDue(cluster.state, cluster.now)).toBe(startedAt + HOUR_MS);
    cluster.skip(HOUR_MS);
    expect(step(cluster)).toEqual([`moveGang ${job}`]);
    // No job that comes in the meantime gets the free node that is kept for it.
    const late = cluster.submit(gpus(8));
    expect(step(cluster)).toEqual([]);
    cluster.stop(job);
    expect(step(cluster)).toEqual([`placeGang ${job}`]);
    expect(nodesOf(cluster, job)).toEqual(["a", "b", "c"]);
    expect(cluster.job(job)).toMatchObject({ failures: 0, interruptions: 0, preemptions: 0 });
    expect(cluster.job(job).history).toMatchObject([
      { outcome: { cause: { kind: "move" }, reason: "an earlier alternative has room for it" } },
    ]);
    expect(nodesOf(cluster, late)).toEqual([]);
  });

  it.each<[string, JobSpec]>([
    [
      "did not ask for it",
      withAlternatives(testSpec({ ...gpus(8), nodeCount: 3 }), [testSpec({ ...gpus(8), nodeCount: 2 })]),
    ],
    ["has a deadline", elastic({ deadline: Date.UTC(2100, 0) })],
  ])("is none that %s", (_, spec) => {
    const { cluster } = onTwoOfThree(spec);
    cluster.skip(HOUR_MS);
    expect(step(cluster)).toEqual([]);
  });

  it("stays if a job that is served before it would take its nodes", () => {
    const cluster = clusterOf("a", "b", "c");
    const holder = cluster.submit(gpus(8));
    cluster.run(holder, "c");
    const first = cluster.submit({ ...gpus(8), nodeCount: 3 });
    begin(cluster, elastic());
    cluster.cancel(holder);
    cluster.stop(holder);
    cluster.skip(HOUR_MS);
    step(cluster);
    expect(step(cluster)).toEqual([]);
    cluster.cancel(first);
    expect(step(cluster)).toEqual(["moveGang 3"]);
  });

  it("keeps nothing from jobs that are served before it", () => {
    const { cluster } = onTwoOfThree(elastic());
    cluster.skip(HOUR_MS);
    step(cluster);
    const urgent = cluster.submit({ ...gpus(8), priority: "high" });
    expect(step(cluster)).toEqual([`placeGang ${urgent}`]);
    expect(nodesOf(cluster, urgent)).toEqual(["c"]);
  });

  it("moves up only once if its new node cannot prepare it", () => {
    const { cluster, job } = onTwoOfThree(elastic());
    cluster.skip(HOUR_MS);
    step(cluster);
    cluster.stop(job);
    step(cluster);
    cluster.refuse(job, "c", "disk full");
    cluster.stop(job, "a", "b");
    step(cluster);
    expect(nodesOf(cluster, job)).toEqual(["a", "b"]);
    cluster.prepare(job);
    cluster.start(job);
    cluster.skip(HOUR_MS);
    expect(step(cluster)).toEqual([]);
  });

  it("moves up alone if only one of two fits", () => {
    const cluster = clusterOf("a", "b", "c", "d", "e");
    const holders = [["c", "d"], ["e"]].map((nodes) => {
      const holder = cluster.submit({ ...gpus(8), nodeCount: nodes.length });
      cluster.run(holder, ...nodes);
      return holder;
    });
    const jobs = holders.map((holder) => {
      const job = begin(cluster, elastic());
      cluster.cancel(holder);
      cluster.stop(holder);
      return job;
    });
    cluster.skip(HOUR_MS);
    const [first, second] = jobs as [JobId, JobId];
    expect(step(cluster)).toEqual([`moveGang ${first}`]);
    expect(step(cluster)).toEqual([]);
    cluster.stop(first);
    expect(step(cluster)).toEqual([`placeGang ${first}`]);
    expect(step(cluster)).toEqual([]);
    expect([first, second].map((job) => nodesOf(cluster, job))).toEqual([
      ["a", "b", "e"],
      ["c", "d"],
    ]);
  });

  it("is the one that is served first, even if another started earlier", () => {
    const cluster = clusterOf("a", "b", "c");
    const holder = cluster.submit(gpus(8));
    cluster.run(holder, "c");
    begin(cluster, elastic({ priority: "low" }));
    cluster.register("d");
    cluster.register("e");
    const second = begin(cluster, elastic());
    cluster.cancel(holder);
    cluster.stop(holder);
    cluster.skip(HOUR_MS);
    expect(step(cluster)).toEqual([`moveGang ${second}`]);
  });

  it("is searched for only once among all jobs that ask for the same", () => {
    const looksAmong = (count: number): number => {
      const cluster = clusterOf("a");
      const holder = cluster.submit(gpus(8));
      cluster.run(holder, "a");
      cluster.submit({ ...gpus(8), nodeCount: 3 });
      for (let nth = 0; nth < count; nth++) {
        for (const name of ["b", "c"]) cluster.register(`${name}${nth}`);
        begin(cluster, elastic());
      }
      cluster.cancel(holder);
      cluster.stop(holder);
      cluster.skip(HOUR_MS);
      step(cluster);
      const looks = vi.spyOn(cluster.state, "jobClasses");
      expect(plan(cluster)).toEqual([]);
      return looks.mock.calls.length;
    };
    expect(looksAmong(1)).toBeGreaterThan(1);
    expect(looksAmong(4)).toBe(looksAmong(1));
  });
});
