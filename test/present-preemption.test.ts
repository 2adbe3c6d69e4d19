import { expect, it } from "vitest";
import { gpuHistory } from "../daemon/api/events/gpu-history.ts";
import { presentJob } from "../daemon/api/jobs/present-job.ts";
import { FairPool, ON_NOTICE } from "../scheduler/cycle.fair-pool.fixture.ts";
import { eventsOf } from "../scheduler/state/events/events.fixture.ts";

// The API presents what the real scheduler has decided in a pool with `preemption: fair`.

it("a job says whose reservation it uses, for as long as that job waits", () => {
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 1);
  const wide = pool.ask("bob", 8, { nodeCount: 2 });
  pool.after(11);
  const job = pool.ask("ada", 4, ON_NOTICE);
  pool.after(0);
  const reason = () => presentJob(pool.state, pool.job(job), pool.now).reason;
  expect(reason()).toContain(`preemptible backfill on the reservation of job ${wide}`);
  pool.cancel(wide);
  expect(reason()).not.toContain("backfill");
});

it("an attempt that ends for consolidation was moved", () => {
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 4, ON_NOTICE);
  const job = pool.runOn("dev2", "ada", 2, ON_NOTICE);
  pool.ask("ada", 8);
  pool.after(31);
  const { attempts } = presentJob(pool.state, pool.job(job), pool.now);
  expect(attempts?.map(({ outcome }) => outcome)).toEqual(["moved", ""]);
});

it("the timeline says why an attempt was moved, also after its job has ended", () => {
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 4, ON_NOTICE);
  const job = pool.runOn("dev2", "ada", 2, ON_NOTICE);
  pool.ask("ada", 8);
  pool.after(31);
  pool.finish(job);
  const query = { nodes: new Set(pool.state.nodes.keys()), fromMs: 0, untilMs: pool.now, isSeen: () => true };
  const { allocations } = gpuHistory(pool.state, eventsOf(pool.log, true), query);
  const ends = allocations
    .filter(({ jobId }) => jobId === job)
    .map(({ outcome, reason }) => [outcome, reason]);
  expect(ends).toEqual([
    ["moved", expect.stringContaining("(consolidation)")],
    [undefined, undefined],
  ]);
});
