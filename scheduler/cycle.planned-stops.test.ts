import { expect, it } from "vitest";
import { FairPool, ON_NOTICE } from "./cycle.fair-pool.fixture.ts";
import {
  describeStoppedJobs,
  warnNewJobOfStop,
  warnOfPlannedStop,
  warnUpdatedJobOfStop,
} from "./explain/planned-stops.ts";
import { nodeId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { TestCluster, testFacts } from "../state/testing/cluster.fixture.ts";

const HOUR = 3_600_000;

function withReservation(nodes: number, fromMs = HOUR): FairPool {
  const pool = new FairPool(nodes, null);
  pool.reserve(["dev1"], ["admin"], { fromMs, forMs: HOUR });
  return pool;
}

function start(pool: FairPool, spec: Partial<JobSpec> = {}, user = "ada") {
  const job = pool.ask(user, 8, spec);
  pool.after(0);
  return { nodes: pool.where(job), warning: warnOfPlannedStop(pool.state, pool.job(job), pool.now) };
}

it.each([
  [{ maxRunSeconds: 36_000 }, "dev2"],
  [{}, "dev2"],
  [{ nodeCount: 2 }, "dev2 dev3"],
  [{ shape: { kind: "wholeNode", gpusAtLeast: 1 } }, "dev2"],
] as const)("a job with %j avoids a coming reservation", (spec, nodes) => {
  expect(start(withReservation(3), spec)).toEqual({ nodes });
});

it("a job ignores a reservation that is its own, after its limit, or weeks away", () => {
  expect(start(withReservation(1), {}, "admin")).toEqual({ nodes: "dev1" });
  expect(start(withReservation(1), { maxRunSeconds: 600 })).toEqual({ nodes: "dev1" });
  expect(start(withReservation(1, 500 * HOUR))).toEqual({ nodes: "dev1" });
});

it("a job without a way out takes the latest stop, and is warned", () => {
  const pool = withReservation(2);
  pool.reserve(["dev2"], ["admin"], { fromMs: 2 * HOUR, forMs: HOUR });
  expect(start(pool).warning).toMatch(/^node dev2 is reserved from .* paper; .* without a checkpoint$/);
  expect(warnNewJobOfStop(pool.state, pool.job(1).spec, "ada", pool.now)).toContain("node dev1 is reserved");
  expect(start(pool, { requeue: false }).warning).toMatch(/^node dev1 .* stopped for good/);
});

it("a cloud's restart and a drain's deadline are planned stops too", () => {
  const pool = new FairPool(2, null);
  const notice = { id: "event", endsAt: pool.now + 5 * HOUR };
  const faults = [{ kind: "reboot", reason: "restart", since: pool.now, stopsJobs: false, notice }];
  pool.must({
    kind: "registerNode",
    at: pool.now,
    facts: { ...testFacts("dev1"), faults },
  });
  expect(start(pool)).toEqual({ nodes: "dev2" });
  expect(start(pool).warning).toContain("dev1 will be stopped by its cloud");
  pool.drain(["dev2"], { forMs: HOUR, reason: "new fan" });
  expect(warnOfPlannedStop(pool.state, pool.job(1), pool.now)).toMatch(/dev2 is drained.*new fan/);
});

it("an operator learns which running jobs a reservation stops", () => {
  const pool = new FairPool(1, null);
  for (const spec of [{}, ON_NOTICE, { maxRunSeconds: 600 }]) pool.runOn("dev1", "ada", 1, spec);
  pool.runOn("dev1", "admin", 1);
  const stop = { cause: "reservation", at: pool.now + HOUR, except: ["admin"] } as const;
  expect(describeStoppedJobs(pool.state, [nodeId("dev1")], stop, pool.now)).toEqual([
    expect.stringMatching(/without a checkpoint: job 1 of ada$/),
    expect.stringMatching(/requeued: job 2 of ada$/),
  ]);
});

it.each([
  [60, undefined],
  [36_000, expect.stringContaining("node a is reserved")],
])("warns of a new time limit of %i s only if it reaches a reservation", (maxRunSeconds, warning) => {
  const cluster = new TestCluster();
  cluster.register("a");
  const job = cluster.submit({ maxRunSeconds });
  cluster.place(job, "a");
  cluster.reserve(["a"], ["bob"], { fromMs: 7_200_000, forMs: 60_000 });
  expect(warnUpdatedJobOfStop(cluster.state, job, cluster.now)).toEqual(warning);
});
