import { describe, expect, it } from "vitest";
import { clusterOf, gpus, orderByArrival, runFor, step } from "../cycle.fixture.ts";
import { FairPool } from "../cycle.fair-pool.fixture.ts";
import { nextDue } from "../cycle.ts";
import { explainWait } from "../explain/wait.ts";
import { DEFAULT_POOL, jobId } from "../../model/ids.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import { lagsAt } from "../../state/queue-order.ts";
import { STARVATION_LIMIT_MS } from "./job-reservations.ts";
import type { TestCluster } from "../../state/testing/cluster.fixture.ts";

const MINUTE = 60_000;

/** Lets workspace vision have at most this many GPUs. */
function limit(cluster: TestCluster, most: number): void {
  const quota = { workspace: "vision", pool: DEFAULT_POOL, gpus: most, jobs: null };
  cluster.must({ kind: "setQuota", at: cluster.now, requestId: "quota", quota });
}

function end(cluster: TestCluster, job = jobId(0)): void {
  cluster.cancel(job);
  cluster.stop(job);
}

describe("a place that a job waits for", () => {
  it("is lent to others if its holders run for longer than expected, and the log hardly grows", () => {
    const cluster = clusterOf("dev1");
    orderByArrival(cluster);
    runFor(cluster, 0, gpus(6), "dev1");
    cluster.submit(gpus(8));
    cluster.skip(STARVATION_LIMIT_MS);
    const revised = "job 2 takes the place of nobody on dev1";
    expect(step(cluster)).toEqual([revised]);
    expect(step(cluster)).toEqual([]);

    cluster.skip(2 * STARVATION_LIMIT_MS);
    cluster.submit(gpus(1, { maxRunSeconds: 300 }));
    expect(step(cluster)).toEqual([revised, "placeGang 3"]);
    expect(nextDue(cluster.state, cluster.now)).toBeGreaterThan(cluster.now);

    const entries = cluster.log.length;
    for (let minute = 0; minute < 24 * 60; minute++) {
      cluster.skip(MINUTE);
      step(cluster);
    }
    expect(cluster.log.length - entries).toBeLessThan(10);
  });

  it("is not taken if the job has failed there and another place is free too", () => {
    const cluster = clusterOf("dev1", "dev2");
    const job = runFor(cluster, 0, gpus(8, { maxRetries: 1 }), "dev1");
    cluster.exit(job, "dev1", 1);
    cluster.stop(job);
    const others = [1, 9].map((days, nth) =>
      runFor(cluster, 0, gpus(8, { maxRunSeconds: days * 86_400 }), `dev${nth + 1}`),
    );
    cluster.skip(2 * STARVATION_LIMIT_MS);
    expect(step(cluster)).toEqual(["job 1 takes the place of nobody on dev1"]);
    for (const other of others) end(cluster, other);
    step(cluster);
    expect(cluster.attempt(job).parts[0]?.node).toBe("dev2");
  });

  it("is exchanged for another place that becomes free much earlier", () => {
    const cluster = clusterOf("dev1", "dev2", "dev3");
    const [, , last] = [1, 24, 48].map((hours, i) =>
      runFor(cluster, 0, gpus(8, { maxRunSeconds: hours * 3_600 }), `dev${i + 1}`),
    );
    cluster.submit(gpus(8, { nodeCount: 2 }));
    cluster.skip(STARVATION_LIMIT_MS);
    expect(step(cluster)).toEqual(["job 4 takes the place of nobody on dev1, dev2"]);
    end(cluster, last);
    expect(step(cluster)).toEqual(["job 4 takes the place of nobody on dev1, dev3"]);
    expect(step(cluster)).toEqual([]);
  });

  it("does not prevent the job from preempting jobs of lower priority elsewhere", () => {
    const cluster = clusterOf("dev1");
    cluster.register("dev2", { sick: [0] });
    runFor(cluster, 0, gpus(8), "dev1");
    runFor(cluster, 0, gpus(7, { priority: "low" }), "dev2");
    cluster.submit(gpus(8));
    cluster.skip(STARVATION_LIMIT_MS);
    expect(step(cluster)).toEqual(["job 3 takes the place of nobody on dev1"]);
    cluster.register("dev2");
    expect(step(cluster)).toEqual(["job 3 takes the place of 2 on dev2"]);
    expect(step(cluster)).toEqual([]);
  });
});

describe("in a pool that goes by need", () => {
  it("only the first job keeps a reservation", () => {
    const cluster = clusterOf("dev1", "dev2");
    for (const node of ["dev1", "dev2"]) runFor(cluster, 0, gpus(6), node);
    const large = cluster.submit(gpus(8));
    cluster.skip(STARVATION_LIMIT_MS);
    step(cluster);
    const reserving = () => [...cluster.state.queuedJobs()].filter(findReservation).map(({ id }) => id);
    expect(reserving()).toEqual([large]);
    const smaller = cluster.submit(gpus(4), undefined, "bob");
    cluster.skip(STARVATION_LIMIT_MS);
    step(cluster);
    expect(reserving()).toEqual([smaller]);
  });

  it("a wide job starts under a stream of small ones, before it has waited for its whole penalty", () => {
    const pool = new FairPool(1);
    const running = [pool.runOn("dev1", "ada", 4)];
    const wide = pool.ask("bob", 8, { maxRunSeconds: 86_400 });
    const latest = pool.now + lagsAt(pool.state, pool.now)(pool.job(wide));
    // Two small jobs overlap, so the node is never empty by itself.
    while (pool.where(wide) === "queued" && pool.now < latest) {
      running.push(pool.ask(running.length % 2 === 0 ? "ada" : "cy", 4));
      pool.after(11);
      pool.after(240);
      const oldest = running.find((job) => pool.where(job) === "dev1");
      if (oldest !== undefined) pool.finish(oldest);
      pool.after(0);
    }
    expect(pool.where(wide)).toBe("dev1");
    expect(running.length).toBeGreaterThan(2);
  });
});

describe("what is kept for a job", () => {
  it("counts against the quota, so that no job is ended for a place that the quota forbids", () => {
    const cluster = clusterOf("dev1", "dev2");
    orderByArrival(cluster);
    limit(cluster, 8);
    const victim = runFor(cluster, 0, gpus(8, { priority: "low" }), "dev1");
    runFor(cluster, 0, gpus(4), "dev2");
    const wide = cluster.submit(gpus(8, { workspace: "vision" }));
    cluster.submit(gpus(1, { workspace: "vision" }));
    expect(step(cluster)).toEqual([`job ${wide} takes the place of ${victim} on dev1`]);
    expect(step(cluster)).toEqual([]);
    cluster.stop(victim);
    expect(step(cluster)).toEqual([`placeGang ${wide}`]);
  });

  it("includes the rest of the quota, after the job has waited long for it", () => {
    const cluster = clusterOf("dev1");
    orderByArrival(cluster);
    limit(cluster, 4);
    const small = gpus(2, { workspace: "vision" });
    const [first, second] = [1, 2].map(() => runFor(cluster, 0, small, "dev1"));
    const wide = cluster.submit(gpus(4, { workspace: "vision" }));
    const next = cluster.submit(small);
    end(cluster, first);
    expect(step(cluster)).toEqual([`placeGang ${next}`]);
    cluster.skip(STARVATION_LIMIT_MS);
    const waits = cluster.submit(small);
    end(cluster, second);
    const other = cluster.submit(gpus(4));
    expect(step(cluster)).toEqual([`placeGang ${other}`]);
    expect(explainWait(cluster.state, waits, cluster.now)).toEqual({
      kind: "quota",
      summary: `the rest of the quota of workspace vision in pool default is reserved for job ${wide}`,
    });
    end(cluster, next);
    expect(step(cluster)).toEqual([`placeGang ${wide}`]);
  });
});
