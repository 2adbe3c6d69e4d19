import { describe, expect, it } from "vitest";
import { clusterOf, orderByArrival, runFor, secrets, step } from "./cycle.fixture.ts";
import { cycle } from "./cycle.ts";
import { changesThatStart } from "./explain/changes.ts";
import { Forecast } from "./explain/decision.ts";
import { explainWait } from "./explain/wait.ts";
import type { JobSpec } from "../model/job/job.ts";
import { memoryForJobs } from "../model/node/node.ts";
import { STARVATION_LIMIT_MS } from "./preempt/job-reservations.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

function memory(gibibytes: number, more: Partial<JobSpec> = {}): Partial<JobSpec> {
  return { shape: { kind: "share", gpus: 0, slots: 0, memoryMiB: gibibytes * 1_024 }, ...more };
}

describe("memory that jobs ask for", () => {
  it("is kept for them: all jobs together get no more than the node has for jobs", () => {
    const cluster = clusterOf("dev1");
    for (const gibibytes of [40, 30, 23]) cluster.submit(memory(gibibytes));
    cluster.submit();
    expect(step(cluster)).toEqual(["placeGang 1", "placeGang 3", "placeGang 4"]);
    const reason = explainWait(cluster.state, cluster.job(2).id, cluster.now);
    expect(reason?.summary).toBe(
      "needs 1 node with 30 GiB of free memory; 0 of 1 node fit now: " +
        "dev1: 63 GiB of its 63 GiB of memory is held by job 1 (alice, normal), job 3 (alice, normal)",
    );
  });

  it.each([
    ["2 GiB", 1_960, 1],
    ["4 GiB", 3_900, 2],
    ["64 GiB", 64_300, 61],
  ])("is not all of a machine of %s: a part is for the system and the daemon", (_, memoryMiB, gibibytes) => {
    const cluster = new TestCluster();
    cluster.register("dev1", { memoryGiB: memoryMiB / 1_024 - 1 });
    expect(memoryForJobs(cluster.node("dev1"))).toBe(gibibytes * 1_024);
  });

  it("is taken from the node with the least free memory that is enough", () => {
    const cluster = new TestCluster();
    for (const [name, memoryGiB] of Object.entries({ a: 500, b: 100, c: 50 }))
      cluster.register(name, { memoryGiB });
    const job = cluster.submit(memory(60));
    step(cluster);
    expect(cluster.attempt(job).parts[0]?.node).toBe("b");
  });

  it("is the minimum that a whole node must have", () => {
    const cluster = clusterOf("dev1");
    cluster.register("dev2", { memoryGiB: 500 });
    const large: Partial<JobSpec> = {
      shape: { kind: "wholeNode", gpusAtLeast: 0, memoryMiB: 100 * 1_024 },
    };
    const [first, second] = [cluster.submit(large), cluster.submit(large)];
    expect(step(cluster)).toEqual(["placeGang 1"]);
    expect(cluster.attempt(first).parts[0]?.node).toBe("dev2");
    expect(explainWait(cluster.state, second, cluster.now)?.summary).toBe(
      "needs 1 whole node with at least 100 GiB of memory; 0 of 2 nodes fit now: " +
        "dev1: has 63 GiB of memory for jobs; dev2: the whole node is held by job 1 (alice, normal)",
    );
  });

  it("is taken from the job with the least to lose, whether that asked for memory or for the whole node", () => {
    for (const shape of [memory(40).shape, { kind: "wholeNode", gpusAtLeast: 0 } as const]) {
      const cluster = clusterOf("dev1");
      const low = runFor(
        cluster,
        60_000,
        { priority: "low", ...(shape === undefined ? {} : { shape }) },
        "dev1",
      );
      const urgent = cluster.submit(memory(50));
      expect(step(cluster)).toEqual(["job 2 takes the place of 1 on dev1"]);
      cluster.submit(memory(20));
      expect(step(cluster)).toEqual([]);
      cluster.stop(low);
      expect(step(cluster)).toEqual(["placeGang 2"]);
      expect(cluster.job(urgent).state.kind).toBe("starting");
    }
  });

  it("is kept for a job that has waited long, while jobs that ask for none still start", () => {
    const cluster = clusterOf("dev1");
    orderByArrival(cluster);
    const first = runFor(cluster, 0, memory(30), "dev1");
    const large = cluster.submit(memory(60));
    cluster.skip(STARVATION_LIMIT_MS);
    expect(step(cluster)).toEqual(["job 2 takes the place of nobody on dev1"]);
    cluster.submit(memory(10));
    cluster.submit();
    expect(step(cluster)).toEqual(["placeGang 4"]);
    cluster.exit(first, "dev1");
    cluster.stop(first);
    expect(step(cluster)).toEqual(["placeGang 2"]);
    expect(cluster.job(large).state.kind).toBe("starting");
  });

  it("may be the only thing of which the job would have to ask for less", () => {
    const cluster = clusterOf("dev1");
    cluster.run(cluster.submit(memory(40, { priority: "high" })), "dev1");
    const job = cluster.submit(memory(30));
    const forecast = new Forecast(cluster.state, cluster.now, (view, now) => cycle(view, now, secrets()));
    expect(changesThatStart(forecast, cluster.job(job))).toEqual([
      { kind: "memoryGiB", to: 23 },
      { kind: "end", job: 1 },
    ]);
  });
});
