import { describe, expect, it } from "vitest";
import { DEFAULT_POOL } from "../../model/ids.ts";
import { FairPool, ON_NOTICE } from "../cycle.fair-pool.fixture.ts";
import { gpus, orderByArrival, preemptOnlyByPriority } from "../cycle.fixture.ts";
import { withAlternatives } from "../../model/job/alternatives.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { testSpec } from "../../state/testing/cluster.fixture.ts";

const WHOLE_NODE: Partial<JobSpec> = { shape: { kind: "wholeNode", gpusAtLeast: 1 } };
const THIRD_OF_A_GPU: Partial<JobSpec> = {
  shape: { kind: "share", gpus: 1, slots: 1, part: { kind: "fraction", thousandths: 300 } },
};

describe("a shared GPU that victims free", () => {
  it("is not given back to the victim that leaves first", () => {
    const pool = new FairPool(1);
    pool.runOn("dev1", "ada", 7);
    const first = pool.runOn("dev1", "ada", 1, { ...THIRD_OF_A_GPU, priority: "low" });
    const second = pool.runOn("dev1", "ada", 1, { ...THIRD_OF_A_GPU, priority: "low" });
    const whole = pool.ask("bob", 1);
    pool.after(0, "stay");
    pool.stop(first);
    pool.after(0, "stay");
    pool.stop(second);
    pool.after(0, "stay");
    expect(pool.stops).toHaveLength(2);
    expect(pool.where(whole)).toBe("dev1");
  });

  it("is not the destination of the job that moves from it", () => {
    const pool = new FairPool(2, 0);
    pool.runOn("dev1", "ada", 7);
    pool.runOn("dev2", "ada", 4);
    const moving = pool.runOn("dev1", "ada", 1, { ...THIRD_OF_A_GPU, ...ON_NOTICE });
    const gang = pool.ask("ada", 1, { nodeCount: 2 });
    pool.after(2);
    expect(pool.job(moving).preempted?.destination).toMatchObject([{ node: "dev2" }]);
    expect([pool.where(moving), pool.where(gang)]).toEqual(["dev2", "dev1 dev2"]);
  });
});

describe("a job that preempts on another's reservation", () => {
  it("keeps the free GPUs on which it counts from backfill of the same cycle", () => {
    const pool = new FairPool(2, 0);
    pool.runOn("dev1", "ada", 3, ON_NOTICE);
    pool.runOn("dev2", "ada", 8);
    pool.ask("bob", 8, { nodeCount: 2 });
    pool.after(11);
    const test = pool.ask("cy", 6, { maxRunSeconds: 300 });
    const small = pool.ask("dan", 3, ON_NOTICE);
    pool.after(2);
    expect(pool.stops).toEqual([`1 for ${test} by fairShare`]);
    expect([pool.where(test), pool.where(small)]).toEqual(["dev1", "queued"]);
  });
});

describe("a reservation of a job that comes first", () => {
  it.each([
    ["whole nodes", WHOLE_NODE, {}],
    ["GPUs", {}, WHOLE_NODE],
  ])("for %s does not keep a job from the node that was freed for it", (_, ofFirst, ofSecond) => {
    const pool = new FairPool(2, 0);
    const victim = pool.runOn("dev1", "ada", 8, ON_NOTICE);
    pool.runOn("dev2", "ada", 8, { ...WHOLE_NODE, priority: "high" });
    pool.ask("bob", 8, { nodeCount: 2, priority: "high", ...ofFirst });
    const second = pool.ask("cy", 8, ofSecond);
    pool.after(9, "stay");
    pool.after(1, "stay");
    pool.stop(victim);
    pool.after(0, "stay");
    expect(pool.where(second)).toBe("dev1");
  });
});

describe("a job with alternatives", () => {
  it("moves jobs that are narrower than the alternative by which it starts", () => {
    const pool = new FairPool(2, 0);
    pool.runOn("dev1", "ada", 4, ON_NOTICE);
    pool.runOn("dev2", "ada", 4);
    const nowhere = testSpec(gpus(2, { gpu: { kind: "name", name: "V100" } }));
    const wide = pool.submit(withAlternatives(nowhere, [testSpec(gpus(8))]), undefined, "ada");
    pool.after(2);
    expect(pool.stops).toEqual([`1 for ${wide} by consolidation`]);
  });
});

describe("a job that two others have preempted", () => {
  it("preempts neither of them in turn", () => {
    const pool = new FairPool(2, 0);
    const victim = pool.runOn("dev1", "ada", 8, { ...ON_NOTICE, priority: "low" });
    const other = pool.runOn("dev2", "ada", 8);
    const first = pool.ask("bob", 8, ON_NOTICE);
    pool.after(0);
    pool.finish(other);
    pool.after(0);
    const second = pool.ask("bob", 8, ON_NOTICE);
    pool.after(0);
    const change = { kind: "update", update: { priority: "normal" } } as const;
    pool.must({ kind: "changeJob", at: pool.now, requestId: "raise", job: victim, change, by: "ada" });
    pool.after(2);
    expect(pool.stops).toEqual([first, second].map((job) => `${victim} for ${job} by priority`));
  });
});

it.each([1, 4])("counts the memory of running jobs under a reservation of whole nodes: %i GPUs", (count) => {
  const withMemory = (gpus: number) =>
    ({ shape: { kind: "share", gpus, slots: 1, memoryMiB: 48 * 1_024 } }) as const;
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 1, withMemory(1));
  pool.runOn("dev1", "ada", 4, ON_NOTICE);
  pool.runOn("dev2", "ada", 8);
  pool.ask("cy", 8, { shape: { kind: "wholeNode", gpusAtLeast: 1 }, nodeCount: 2 });
  pool.after(40);
  const job = pool.ask("bob", count, { ...withMemory(count), ...ON_NOTICE });
  pool.after(2);
  expect([pool.stops, pool.where(job)]).toEqual([[], "queued"]);
});

it("preempts backfill for the reserved job after the switch is removed", () => {
  const pool = new FairPool(2);
  orderByArrival(pool);
  const blocker = pool.runOn("dev1", "ada", 1);
  const wide = pool.ask("cy", 8, { nodeCount: 2 });
  pool.after(20);
  pool.ask("bob", 4, ON_NOTICE);
  pool.after(1);
  preemptOnlyByPriority(pool);
  pool.finish(blocker);
  pool.after(0);
  expect([pool.stops, pool.where(wide)]).toEqual([["3 for 2 by backfill"], "dev1 dev2"]);
});

it("starts a job whose victim has left, although an older job now waits for the same quota", () => {
  const pool = new FairPool(2);
  const quota = { workspace: "", user: "bob", pool: DEFAULT_POOL, gpus: 8, jobs: null };
  pool.must({ kind: "setQuota", at: pool.now, requestId: "quota", quota });
  for (let job = 0; job < 2; job++) pool.runOn("dev1", "ada", 4, ON_NOTICE);
  pool.drain(["dev2"]);
  pool.ask("bob", 4, { nodeCount: 2 });
  pool.after(40);
  const job = pool.ask("bob", 4);
  pool.after(2);
  expect([pool.stops, pool.where(job)]).toEqual([["2 for 4 by fairShare"], "dev1"]);
});
