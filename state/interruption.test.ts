import { describe, expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import type { Outage } from "../model/job/job.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";
import { HISTORY_LENGTH_MAX } from "./finish.ts";
import { INTERRUPTIONS_MAX, STEADY_RUN_MS } from "./interruption.ts";
import { blamedNodes } from "./nodes/suspicion.ts";

/** Runs an attempt on dev1 for `ranMs`. The node then stops it without an order. */
function interrupt(cluster: TestCluster, job: JobId, ranMs = 0): void {
  cluster.run(job, "dev1");
  cluster.skip(ranMs);
  cluster.stop(job);
}

function restOf(cluster: TestCluster, job: JobId): number {
  const { state } = cluster.job(job);
  if (state.kind !== "queued") throw new Error(`job ${job} is ${state.kind}`);
  return state.notBefore === null ? 0 : state.notBefore - state.since;
}

function clusterWithJob(maxRetries = 0): { readonly cluster: TestCluster; readonly job: JobId } {
  const cluster = new TestCluster();
  cluster.register("dev1");
  return { cluster, job: cluster.submit({ maxRetries }) };
}

describe("a job that is interrupted several times in a row", () => {
  it("rests longer each time, and in the end fails with the last reason", () => {
    const { cluster, job } = clusterWithJob();
    const rests: number[] = [];
    for (let nth = 1; nth <= INTERRUPTIONS_MAX; nth++) {
      interrupt(cluster, job);
      rests.push(restOf(cluster, job) / 1_000);
    }
    expect(rests.slice(0, 12)).toEqual([0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
    interrupt(cluster, job);
    expect(cluster.job(job)).toMatchObject({
      failures: 0,
      state: {
        kind: "failed",
        exitCode: 125,
        reason:
          "21 attempts in a row were interrupted, the last one because node dev1 stopped its part though nobody " +
          "had ordered it",
      },
    });
  });

  it("is not placed while it rests", () => {
    const { cluster, job } = clusterWithJob();
    interrupt(cluster, job);
    interrupt(cluster, job);
    expect(cluster.apply({ ...cluster.plan(job, "dev1"), at: cluster.now - 1_000 })).toMatchObject({
      code: "stale",
      reason: expect.stringMatching(/^job 1 is in back-off until 2023-/),
    });
  });

  it("does not rest longer because a clock was set back", () => {
    const { cluster, job } = clusterWithJob();
    interrupt(cluster, job);
    interrupt(cluster, job);
    const hourAgo = cluster.now - 3_600_000;
    expect(cluster.apply({ ...cluster.plan(job, "dev1"), at: hourAgo })).toEqual({ kind: "applied" });
  });

  it("starts the count again after a steady run, and after a failure of its own", () => {
    const { cluster, job } = clusterWithJob(1);
    for (let nth = 0; nth < 4; nth++) interrupt(cluster, job);
    interrupt(cluster, job, STEADY_RUN_MS);
    expect(restOf(cluster, job)).toBe(0);
    interrupt(cluster, job);
    expect(restOf(cluster, job)).toBe(1_000);
    cluster.run(job, "dev1");
    cluster.exit(job, "dev1", 1);
    cluster.stop(job);
    expect(restOf(cluster, job)).toBe(0);
    interrupt(cluster, job);
    expect(restOf(cluster, job)).toBe(0);
  });
});

describe("a job that meets an outage", () => {
  const outage = (cluster: TestCluster, job: JobId, of: Outage): void => {
    cluster.place(job, "dev1");
    const reason = `image a cannot be pulled: the ${of} is away`;
    cluster.must(cluster.report(job, "dev1", { kind: "refused", reason, outage: of }));
  };

  it("waits until the outage is over without being charged, and keeps its earlier history", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const job = cluster.submit();
    cluster.run(job, "dev1");
    cluster.stop(job);
    for (let times = 0; times < 2 * HISTORY_LENGTH_MAX; times += 1) outage(cluster, job, "registry");
    const { state, refusals, interruptions, history } = cluster.job(job);
    expect({ refusals, interruptions }).toEqual({ refusals: 0, interruptions: 1 });
    expect(history[0]).toMatchObject({ number: 1, startedAt: expect.any(Number) });
    expect(blamedNodes({ history })).toEqual(new Set());
    if (state.kind !== "queued") throw new Error(`the job is ${state.kind}`);
    expect((state.notBefore ?? 0) - state.since).toBe(300_000);
    outage(cluster, job, "engine");
    expect(blamedNodes(cluster.job(job))).toEqual(new Set(["dev1"]));
  });
});
