import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FairPool, ON_NOTICE } from "./cycle.fair-pool.fixture.ts";
import { gpus, orderByArrival } from "./cycle.fixture.ts";
import { describePenalty } from "./explain/penalty.ts";
import { poolId, type JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { SIZE_PENALTY_MS, totalMs } from "../model/queueing/penalty.ts";
import { STEP_MS } from "../model/queueing/queue-position.ts";
import { RECENT_JOBS } from "../state/indexes/duration-index.ts";
import { lagsAt, needIn, penaltiesAt } from "../state/queue-order.ts";
import { recordsOf, restoreState } from "../state/records.ts";
import { testSpec } from "../state/testing/cluster.fixture.ts";
import { Visibility } from "../state/visibility.ts";
import { withAlternatives } from "../model/job/alternatives.ts";

const HOUR_MS = 3_600_000;

/** Runs a job on dev1 until it ends with this exit code. */
function runToEnd(pool: FairPool, user: string, ms: number, code: number, spec: Partial<JobSpec> = {}): void {
  const job = pool.runOn("dev1", user, 1, spec);
  pool.skip(ms);
  pool.exit(job, "dev1", code);
  pool.stop(job);
}

function explain(pool: FairPool, job: JobId, workspace: string | null = null): string | null {
  const visibility = new Visibility(pool.state, workspace);
  return describePenalty({ view: pool.state, job: pool.job(job), now: pool.now, visibility });
}

describe("the penalty", () => {
  /** ada has held half of the pool for 8 hours, and asks for 15 GPU-hours. */
  function halfHeld() {
    const pool = new FairPool(1);
    pool.skip(24 * HOUR_MS - (pool.now % (24 * HOUR_MS)));
    pool.runOn("dev1", "ada", 4);
    pool.skip(8 * HOUR_MS);
    return { pool, job: pool.ask("ada", 5, { maxRunSeconds: 3 * 3_600 }) };
  }

  it("has terms for size, the share held and recent use", () => {
    const { pool, job } = halfHeld();
    const useMs = expect.closeTo((24 / 7) * HOUR_MS, -5);
    expect(penaltiesAt(pool.state, pool.now)(pool.job(job))).toEqual({
      sizeMs: 4 * 16 * HOUR_MS,
      heldMs: 60 * HOUR_MS,
      userUseMs: useMs,
      workspaceUseMs: useMs,
    });
    expect(explain(pool, job)).toBe(
      "it is queued as if submitted 110 h later, from penalties of 64 h for its size (5 GPUs for 3 h, based on its time limit and its user's recent jobs), 60 h for the share of the pool that ada holds, 3 h for the recent usage of ada, 3 h for the recent usage of workspace default",
    );
  });

  it("is not told to one who may not see its user's usage", () => {
    const { pool, job } = halfHeld();
    expect(explain(pool, job, "default")).toBeNull();
  });

  it("lets no job start that a waiting one would preempt at once", () => {
    const pool = new FairPool(1);
    const first = pool.runOn("dev1", "eve", 8, { priority: "high" });
    const urgent = pool.ask("ada", 8, { priority: 300, maxRunSeconds: 86_400 });
    const small = pool.ask("bob", 1, { maxRunSeconds: 7_200 });
    pool.finish(first);
    pool.after(0);
    expect([pool.where(urgent), pool.job(small).attempts]).toEqual(["dev1", 0]);
  });

  it("lets no job start that one with an alternative in its pool would preempt", () => {
    const pool = new FairPool(1);
    const first = pool.runOn("dev1", "eve", 8, { priority: "high" });
    const spec = testSpec(gpus(8, { priority: 300, maxRunSeconds: 86_400 }));
    const urgent = pool.submit(withAlternatives({ ...spec, pool: poolId("other") }, [spec]));
    const small = pool.ask("bob", 1, { maxRunSeconds: 7_200 });
    pool.finish(first);
    pool.after(0);
    expect([pool.where(urgent), pool.job(small).attempts]).toEqual(["dev1", 0]);
  });

  it("still counts between two jobs, of which one would preempt a third", () => {
    const pool = new FairPool(1);
    const first = pool.runOn("dev1", "eve", 8, { priority: "high" });
    pool.ask("cy", 1, { nodeNames: { only: ["gone"] }, maxRunSeconds: 600 });
    pool.ask("bob", 8, { priority: 300, maxRunSeconds: 100 * 3_600 });
    pool.skip(60 * HOUR_MS);
    const small = pool.ask("ada", 1, { priority: 300, maxRunSeconds: 7_200 });
    pool.finish(first);
    pool.after(0);
    expect(pool.where(small)).toBe("dev1");
  });

  it("does not let a user refill the GPUs that a reservation has taken from them", () => {
    const pool = new FairPool(1);
    const limit = { maxRunSeconds: 4 * 3_600 };
    const running = Array.from({ length: 8 }, () => pool.runOn("dev1", "bob", 1, limit));
    const wide = pool.ask("ada", 8, limit);
    pool.after(30);
    for (let count = 0; count < 20; count++) pool.ask("bob", 1, limit);
    for (const job of running) {
      pool.finish(job);
      pool.after(15);
    }
    expect(pool.where(wide)).toBe("dev1");
  });

  it("has no term for size with `order: arrival`", () => {
    const pool = new FairPool(1);
    orderByArrival(pool);
    const job = pool.ask("ada", 8, { maxRunSeconds: 86_400 });
    expect([lagsAt(pool.state, pool.now)(pool.job(job)), explain(pool, job)]).toEqual([0, null]);
  });

  it("stays below one step of priority, and never falls as a term grows", async () => {
    const ms = fc.oneof(fc.nat(STEP_MS), fc.double({ min: 0, noNaN: true }));
    const penalties = fc.record({ sizeMs: ms, heldMs: ms, userUseMs: ms, workspaceUseMs: ms });
    await fc.assert(
      fc.property(penalties, ms, (penalty, more) => {
        const larger = totalMs({ ...penalty, sizeMs: penalty.sizeMs + more });
        expect(totalMs(penalty)).toBeGreaterThanOrEqual(0);
        expect(totalMs(penalty)).toBeLessThanOrEqual(larger);
        expect(larger).toBeLessThan(STEP_MS);
      }),
    );
  });
});

describe("the estimate of a run time", () => {
  const estimateHours = (view: Parameters<typeof needIn>[0], submittedBy: string, count = 1): number =>
    needIn(view, { spec: testSpec(gpus(count, { name: "new" })), submittedBy }).runMs / HOUR_MS;

  it("comes from the user's jobs, also failed ones and those of other names, and first from those of its size", () => {
    const pool = new FairPool(1);
    runToEnd(pool, "ada", 2 * HOUR_MS, 0, { name: "one" });
    runToEnd(pool, "ada", 8 * HOUR_MS, 1, { name: "other" });
    runToEnd(pool, "ada", 32 * HOUR_MS, 0, gpus(2));
    expect(estimateHours(pool.state, "ada", 1)).toBeCloseTo(4);
    expect(estimateHours(pool.state, "ada", 2)).toBeCloseTo(32);
    expect(estimateHours(pool.state, "ada", 8)).toBeCloseTo(8);
    expect(estimateHours(pool.state, "bob")).toBe(1);
  });

  it("comes from only the newest 20 jobs, also after a restore", () => {
    const pool = new FairPool(1);
    runToEnd(pool, "ada", 500 * HOUR_MS, 0);
    for (let count = 1; count < 20; count++) runToEnd(pool, "ada", 2 * HOUR_MS, 0);
    expect(estimateHours(pool.state, "ada")).toBeGreaterThan(2.5);
    runToEnd(pool, "ada", 2 * HOUR_MS, 0);
    expect(estimateHours(pool.state, "ada")).toBeCloseTo(2);
    const restored = restoreState(recordsOf(pool.state), pool.state.version);
    expect(estimateHours(restored, "ada")).toBe(estimateHours(pool.state, "ada"));
  });
});

it("a job that has run for long does not hide its user's new one, which may preempt", () => {
  const pool = new FairPool(2);
  pool.runOn("dev2", "eve", 8);
  const old = pool.runOn("dev1", "ada", 8, ON_NOTICE);
  pool.ask("wes", 8, { nodeNames: { only: ["dev2"] }, maxRunSeconds: 7_200 });
  pool.skip(100 * HOUR_MS);
  const urgent = pool.ask("eve", 8, { priority: "high", nodeNames: { only: ["dev1"] } });
  pool.after(2);
  pool.finish(urgent);
  const long = pool.runOn("dev1", "ada", 8, ON_NOTICE);
  pool.after(255);
  const fresh = pool.ask("ada", 8, ON_NOTICE);
  pool.after(5);
  expect(pool.stops).toEqual([`${old} for ${urgent} by priority`, `${long} for ${fresh} by longJob`]);
});

describe("a user who floods the queue with jobs that fail at once", () => {
  function flood(pool: FairPool): void {
    for (let count = 0; count < 2 * RECENT_JOBS; count++) runToEnd(pool, "bob", 0, 1);
  }

  it("gains at most the size term of the job: 16 hours for each doubling of its GPU-hours", () => {
    const pool = new FairPool(2);
    runToEnd(pool, "bob", 15 * HOUR_MS, 0);
    pool.runOn("dev2", "bob", 8);
    const job = pool.ask("bob", 1);
    const penaltyNow = () => penaltiesAt(pool.state, pool.now)(pool.job(job));
    const before = penaltyNow();
    flood(pool);
    const gainMs = totalMs(before) - totalMs(penaltyNow());
    expect(before.sizeMs / SIZE_PENALTY_MS).toBeCloseTo(4);
    expect(penaltyNow().sizeMs).toBeLessThan(HOUR_MS);
    expect(gainMs).toBeLessThanOrEqual(before.sizeMs);
    expect(totalMs(penaltyNow())).toBeGreaterThanOrEqual(totalMs({ ...before, sizeMs: 0 }));
  });

  it("keeps a term for a long time limit, and does not preempt their own job for an equal one", () => {
    const pool = new FairPool(1);
    flood(pool);
    const spec = { ...ON_NOTICE, maxRunSeconds: 48 * 3_600 };
    pool.runOn("dev1", "bob", 8, spec);
    const twin = pool.ask("bob", 8, spec);
    pool.after(24 * 60);
    expect(pool.stops).toEqual([]);
    expect(penaltiesAt(pool.state, pool.now)(pool.job(twin)).sizeMs).toBeGreaterThan(2 * SIZE_PENALTY_MS);
  });

  it.each([{}, ON_NOTICE, { maxRunSeconds: 7_200 }])("gets no right to preempt another user: %j", (spec) => {
    const pool = new FairPool(4);
    flood(pool);
    const gang = pool.runOn("dev1 dev2 dev3 dev4", "ada", 8, ON_NOTICE);
    pool.ask("bob", 1, spec);
    pool.after(600);
    expect(pool.stops).toEqual([]);
    const declared = pool.ask("bob", 1, { maxRunSeconds: 300 });
    pool.after(2);
    expect(pool.stops).toEqual([`${gang} for ${declared} by shortJob`]);
  });
});
