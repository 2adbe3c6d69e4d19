import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE } from "./cycle.fair-pool.fixture.ts";
import { after, clusterOf, gpus, orderByArrival, runFor, step } from "./cycle.fixture.ts";
import { poolId } from "../model/ids.ts";
import { withAlternatives } from "../model/job/alternatives.ts";
import { isDeferred } from "../model/job/job-change.ts";
import { isOpenTo } from "./placement/filters.ts";
import { testSpec, type TestCluster } from "../state/testing/cluster.fixture.ts";
import { histories } from "../state/testing/history.fixture.ts";
import { guessNextNodes, TURNS_PER_POOL_MAX } from "./prefetch/next-nodes.ts";

function guesses(cluster: TestCluster): readonly string[] {
  return guessNextNodes(cluster.state, cluster.now).map(({ job, nodes, isReserved }) => {
    const names = nodes.map((node) => node ?? "?").join(", ");
    return `${job.id} on ${names}${isReserved ? " (reserved)" : ""}`;
  });
}

/** Two nodes, each with a job that takes all its GPUs. */
function busyPair(second: Parameters<typeof gpus>[1] = {}): TestCluster {
  const cluster = clusterOf("a", "b");
  runFor(cluster, 0, gpus(8), "a");
  runFor(cluster, 0, gpus(8, second), "b");
  return cluster;
}

describe("a job that leaves its nodes", () => {
  /** A gang with a checkpoint on dev2 and dev3, which has lost dev3. The spare node comes first by name. */
  function pausedGang(more: Parameters<typeof gpus>[1] = {}): FairPool {
    const pool = new FairPool(3, null);
    const job = pool.runOn("dev2 dev3", "alice", 8, { ...ON_NOTICE, ...more });
    pool.skip(10 * MINUTE_MS);
    pool.save(job, { parts: [{ id: "a".repeat(64), bytes: 1, nodes: ["dev2"] }] });
    pool.expire("dev3");
    return pool;
  }

  test.each(["restart", null] as const)(
    "gets a spare while it is paused, and its survivor keeps its index (onNodeLost: %s)",
    (onNodeLost) => {
      const pool = pausedGang({ onNodeLost });
      expect(pool.job(1).state.kind).toBe("running");
      expect(guesses(pool)).toEqual(["1 on dev2, dev1"]);
    },
  );

  test.each(["fail", "wait"] as const)("gets nothing with onNodeLost: %s", (onNodeLost) => {
    expect(guesses(pausedGang({ onNodeLost }))).toEqual([]);
  });

  test("gets nothing if it is requeued with a hold", () => {
    const pool = new FairPool(2, null);
    const held = pool.runOn("dev1", "alice", 8);
    const other = pool.runOn("dev2", "alice", 8);
    const request = { kind: "changeJob", at: pool.now, by: "alice" } as const;
    pool.must({ ...request, requestId: "held", job: held, change: { kind: "requeue", hold: true } });
    pool.must({ ...request, requestId: "other", job: other, change: { kind: "requeue" } });
    expect(guesses(pool)).toEqual(["2 on dev1"]);
  });

  test("gets another node shortly before the deadline of a drain, and while it saves", () => {
    const cluster = clusterOf("a", "b");
    runFor(cluster, 0, gpus(8), "a");
    cluster.drain(["a"], { forMs: 60 * MINUTE_MS });
    expect(guesses(cluster)).toEqual([]);
    cluster.skip(59 * MINUTE_MS);
    expect(guesses(cluster)).toEqual(["1 on b"]);
    cluster.skip(MINUTE_MS);
    expect(step(cluster)).toEqual(["moveGang 1"]);
    expect(guesses(cluster)).toEqual(["1 on b"]);
  });

  test("gets its destination when it is consolidated", () => {
    const pool = new FairPool(2, 60);
    pool.runOn("dev1", "alice", 4, ON_NOTICE);
    pool.runOn("dev2", "alice", 4);
    pool.ask("alice", 8);
    pool.after(30, "stay");
    expect(pool.stops).toEqual(["1 for 3 by consolidation"]);
    expect(guesses(pool)).toEqual(["3 on dev1 (reserved)", "1 on dev2 (reserved)"]);
  });
});

describe("a queued job", () => {
  test("gets nothing between busy nodes without known ends", () => {
    const cluster = busyPair();
    cluster.submit(gpus(8));
    expect(guesses(cluster)).toEqual([]);
  });

  test("gets the node of an ending job, which no second job counts on", () => {
    const cluster = busyPair();
    cluster.submit(gpus(8));
    cluster.submit(gpus(8));
    cluster.cancel(cluster.job(2).id);
    expect(guesses(cluster)).toEqual(["3 on b"]);
  });

  test("gets the node of a job that is near its time limit", () => {
    const cluster = busyPair({ maxRunSeconds: 3_600 });
    cluster.submit(gpus(8));
    expect(guesses(cluster)).toEqual([]);
    cluster.skip(58 * MINUTE_MS);
    expect(guesses(cluster)).toEqual(["3 on b"]);
  });

  test("gets the node of an ending job before that of a job near its time limit", () => {
    const cluster = clusterOf("a", "b");
    runFor(cluster, 0, gpus(8, { maxRunSeconds: 120 }), "a");
    cluster.cancel(runFor(cluster, 0, gpus(8), "b"));
    cluster.submit(gpus(8));
    cluster.submit(gpus(8));
    expect(guesses(cluster)).toEqual(["3 on b", "4 on a"]);
  });

  test("gets the free node of its reservation, but not the busy one", () => {
    const cluster = busyPair();
    cluster.register("c");
    cluster.submit(gpus(8, { nodeCount: 2 }));
    cluster.skip(60 * MINUTE_MS);
    expect(step(cluster)).toEqual(["job 3 takes the place of nobody on b, c"]);
    expect(guesses(cluster)).toEqual(["3 on ?, c (reserved)"]);
  });

  test("does not count on a time limit on a node that is reserved for another job", () => {
    const cluster = busyPair({ maxRunSeconds: 3_600 });
    orderByArrival(cluster);
    cluster.submit(gpus(8, { nodeCount: 2 }));
    cluster.skip(58 * MINUTE_MS);
    step(cluster);
    cluster.submit(gpus(8));
    expect(guesses(cluster)).toEqual(["3 on ?, b (reserved)"]);
  });

  test("has the spec of the alternative that will fit", () => {
    const cluster = busyPair();
    cluster.register("small", { gpus: 2 });
    const ending = runFor(cluster, 0, gpus(2), "small");
    cluster.submit(withAlternatives(testSpec(gpus(8)), [testSpec(gpus(2))]));
    cluster.cancel(ending);
    expect(guessNextNodes(cluster.state, cluster.now)).toMatchObject([
      { job: { spec: { alternative: 1 } }, nodes: ["small"] },
    ]);
  });

  test("gets nothing while it waits for its quota", () => {
    const cluster = clusterOf("a");
    runFor(cluster, 0, gpus(8), "a");
    cluster.submit(gpus(8));
    const quota = { workspace: "default", pool: poolId("default"), gpus: 8 };
    cluster.must({ kind: "setQuota", at: cluster.now, requestId: "quota", quota });
    expect(guesses(cluster)).toEqual([]);
  });

  test("has its turn behind a long queue of another pool", () => {
    const cluster = clusterOf("a", "b", "c");
    cluster.register("other", { pool: "other" });
    cluster.submitArray(100, null, gpus(1));
    const last = cluster.submit(gpus(1, { pool: poolId("other") }));
    expect(guesses(cluster).slice(TURNS_PER_POOL_MAX)).toEqual([`${last} on other`]);
  });

  test("gets the only node that could take it, and the job behind it gets nothing", () => {
    const cluster = clusterOf("a");
    orderByArrival(cluster);
    cluster.register("small", { gpus: 2 });
    cluster.place(cluster.submit(gpus(8)), "a");
    cluster.submit(gpus(8));
    cluster.submit(gpus(4));
    expect(guesses(cluster)).toEqual(["2 on a"]);
  });

  test("gets its reservation while its victim saves, and the victim gets the node where it fits", () => {
    const cluster = clusterOf("a");
    runFor(cluster, MINUTE_MS, gpus(4, { priority: "low" }), "a");
    cluster.register("small", { gpus: 4 });
    cluster.submit(gpus(8, { priority: "high" }));
    step(cluster);
    expect(guesses(cluster)).toEqual(["2 on a (reserved)", "1 on small"]);
  });
});

test("in any history, only jobs that may start get guesses, and only nodes that are open to them", async () => {
  let guessed = 0;
  const check = fc.property(histories(60), (history) => {
    const { state, now } = after(history);
    for (const { job, nodes } of guessNextNodes(state, now)) {
      guessed++;
      expect(isDeferred(job)).toBe(false);
      expect(job.state).not.toHaveProperty("waitsFor");
      expect(nodes).toHaveLength(job.spec.nodeCount);
      const known = nodes.filter((node) => node !== null);
      const open = known.filter((node) => {
        const capacity = state.freeCapacityOf(node);
        return capacity !== null && isOpenTo(capacity.traits, job);
      });
      expect([...new Set(open)]).toEqual(known);
    }
  });
  await fc.assert(check, { seed: 92, numRuns: 120 });
  expect(guessed).toBeGreaterThan(20);
});
