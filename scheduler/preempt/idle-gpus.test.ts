import { describe, expect, it } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE } from "../cycle.fair-pool.fixture.ts";
import { describeFairPreemption } from "../explain/fair-preemption.ts";
import type { JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { Visibility } from "../../state/visibility.ts";

const NODES = "dev1 dev2 dev3 dev4";
const FIVE_MINUTES = { maxRunSeconds: 300 };

/** ada's gang has run on four nodes for 31 minutes. A job of bob has succeeded before, in 5 minutes. */
function withGang({ hasSecondJob = false } = {}) {
  const pool = new FairPool(hasSecondJob ? 5 : 4);
  const trial = pool.runOn("dev1", "bob", 1);
  pool.skip(5 * MINUTE_MS);
  pool.finish(trial);
  const gang = pool.runOn(NODES, "ada", 8, ON_NOTICE);
  if (hasSecondJob) pool.runOn("dev5", "ada", 8);
  pool.after(31);
  return { pool, gang };
}

function extend(pool: FairPool, job: JobId, maxRunSeconds: number | null) {
  const change = { kind: "update", update: { maxRunSeconds } } as const;
  const requestId = `extend-${pool.log.length}`;
  return pool.apply({
    kind: "changeJob",
    at: pool.now,
    requestId,
    job,
    change,
    by: "bob",
    byOperator: false,
  });
}

describe("a job that would leave many GPUs idle", () => {
  it.each([
    ["no limit", {}],
    ["a limit of two days", { maxRunSeconds: 172_800 }],
    ["only a short estimate", ON_NOTICE],
  ])("preempts nothing with %s, and is told of the way", (_, spec) => {
    const { pool } = withGang({ hasSecondJob: true });
    const job = pool.ask("bob", 1, spec);
    pool.after(600);
    expect(pool.stops).toEqual([]);
    const visibility = new Visibility(pool.state, "default");
    const why = describeFairPreemption({ view: pool.state, job: pool.job(job), now: pool.now, visibility });
    expect(why).toContain("job 2 of ada: would leave most of its GPUs idle");
    expect(why).toContain(`gpumesh job update ${job} --time 1h`);
  });

  it("spares its own user's gang too", () => {
    const { pool } = withGang();
    pool.ask("ada", 1);
    pool.after(600);
    expect(pool.stops).toEqual([]);
  });
});

describe("a short job", () => {
  it("preempts a user's only gang, whose GPUs no endless job gets", () => {
    const { pool, gang } = withGang();
    const test = pool.ask("bob", 1, FIVE_MINUTES);
    const endless = [pool.ask("bob", 1), pool.ask("cy", 1, ON_NOTICE), pool.ask("ada", 1)];
    pool.after(2, "stay");
    pool.after(0, "stay");
    pool.save(gang, { onNotice: true });
    pool.stop(gang);
    const quick = pool.ask("cy", 8, { maxRunSeconds: 60 });
    pool.after(0);
    expect(pool.stops).toEqual([`${gang} for ${test} by shortJob`]);
    expect(endless.map((job) => pool.where(job))).toEqual(["queued", "queued", "queued"]);
    pool.finish(quick);
    pool.finish(test);
    pool.after(0);
    expect(pool.where(gang)).toBe(NODES);
  });

  it.each([
    ["drained", (pool: FairPool) => pool.drain(["dev4"])],
    [
      "soon reserved",
      (pool: FairPool) => pool.reserve(["dev4"], ["cy"], { fromMs: 9 * MINUTE_MS, forMs: 1e9 }),
    ],
  ])("spares a gang with a node that is %s, and is told so", (_, close) => {
    const { pool } = withGang();
    close(pool);
    const test = pool.ask("bob", 1, FIVE_MINUTES);
    pool.after(2);
    expect(pool.stops).toEqual([]);
    const visibility = new Visibility(pool.state, "default");
    const why = describeFairPreemption({ view: pool.state, job: pool.job(test), now: pool.now, visibility });
    expect(why).toContain("could not return to node dev4");
  });

  it("shares one stop with the other tests", () => {
    const pool = new FairPool(4);
    for (const nodes of ["dev1 dev2", "dev3 dev4"]) pool.runOn(nodes, "ada", 8, ON_NOTICE);
    const tests = Array.from({ length: 12 }, () => pool.ask("bob", 1, { maxRunSeconds: 3_600 }));
    pool.after(31);
    expect(pool.stops).toHaveLength(1);
    expect(tests.map((job) => pool.where(job))).not.toContain("queued");
  });

  it("leaves the gang's GPUs to no older job, even while one of its nodes is away", () => {
    const pool = new FairPool(4);
    const older = pool.ask("cy", 1);
    const gang = pool.runOn(NODES, "ada", 8, ON_NOTICE);
    const test = pool.ask("bob", 1, FIVE_MINUTES);
    pool.after(31);
    pool.expire("dev4");
    pool.after(1);
    pool.register("dev4");
    pool.finish(test);
    pool.after(0);
    expect([pool.where(gang), pool.where(older)]).toEqual([NODES, "queued"]);
  });

  it("frees the other nodes half an hour late, if that node stays away", () => {
    const { pool } = withGang();
    const test = pool.ask("bob", 1, FIVE_MINUTES);
    pool.after(2);
    const endless = pool.ask("cy", 1);
    pool.expire("dev4");
    pool.finish(test);
    pool.after(34);
    expect(pool.where(endless)).toBe("queued");
    pool.after(1);
    expect(pool.job(endless).state.kind).toBe("running");
  });

  it("admits no backfill that would push the return back", () => {
    const { pool } = withGang();
    pool.ask("bob", 1, FIVE_MINUTES);
    pool.after(2);
    pool.after(12);
    const late = pool.ask("cy", 1, FIVE_MINUTES);
    pool.after(0);
    expect(pool.where(late)).toBe("queued");
  });

  it("does not hold up an urgent gang", () => {
    const { pool } = withGang();
    pool.ask("bob", 1, { maxRunSeconds: 3_600 });
    pool.after(2);
    const urgent = pool.ask("cy", 8, { nodeCount: 4, priority: "high" });
    pool.after(0);
    expect(pool.where(urgent)).toBe(NODES);
  });

  it("gives the GPUs back when its time limit requeues it", () => {
    const { pool, gang } = withGang();
    const job = pool.ask("bob", 1, { ...ON_NOTICE, ...FIVE_MINUTES, onTimeLimit: "requeue" });
    pool.after(2);
    pool.save(job);
    pool.after(6);
    pool.stop(job);
    pool.after(0);
    expect([pool.where(gang), pool.where(job)]).toEqual([NODES, "queued"]);
  });

  it.each(["stay", "save"] as const)("keeps its limit (the victims %s)", (victims) => {
    const { pool } = withGang();
    const test = pool.ask("bob", 1, FIVE_MINUTES);
    pool.after(2, victims);
    for (const limit of [null, 172_800])
      expect(extend(pool, test, limit)).toMatchObject({
        reason: expect.stringContaining("ends within an hour"),
      });
  });

  it("waits until the gang has run three times as long as it was away", () => {
    const { pool } = withGang();
    const first = pool.ask("bob", 1, { maxRunSeconds: 3_600 });
    pool.after(2);
    pool.after(50);
    pool.finish(first);
    pool.ask("cy", 1, { maxRunSeconds: 3_600 });
    pool.after(0);
    pool.after(149);
    expect(pool.stops).toHaveLength(1);
    pool.after(3);
    expect(pool.stops).toHaveLength(2);
  });

  it.each([
    ["8 GPUs in a long job", 8, {}, "dev1"],
    ["more GPUs than the gang's user in long jobs", 8, { nodeCount: 5 }, "dev1"],
    ["7 GPUs in a short job", 7, { maxRunSeconds: 3_600 }, "dev1"],
    ["8 GPUs in a short job", 8, { maxRunSeconds: 3_600 }, "queued"],
  ] as const)("of a user who holds %s", (_, gpus, spec: Partial<JobSpec>, place) => {
    const { pool, gang } = withGang();
    const nodes = Array.from({ length: spec.nodeCount ?? 1 }, (__, nth) => `more${nth}`);
    for (const node of nodes) pool.register(node, { gpus });
    pool.runOn(nodes.join(" "), "bob", gpus, spec);
    const test = pool.ask("bob", 1, FIVE_MINUTES);
    pool.after(2);
    expect([pool.where(test), pool.stops]).toEqual([
      place,
      place === "queued" ? [] : [`${gang} for ${test} by shortJob`],
    ]);
  });
});
