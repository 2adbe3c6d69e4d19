import { describe, expect, it } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE } from "./cycle.fair-pool.fixture.ts";
import { poolId } from "../model/ids.ts";
import type { JobRecord } from "../model/job/job.ts";
import { DETACHED_SHELL_START } from "../model/job/preemption.ts";
import { mayBackfill, protectedUntil, whyProtected } from "../state/protection.ts";
import { testExit } from "../state/testing/cluster.fixture.ts";
import { testPlan } from "../state/testing/machines.fixture.ts";

/** Job 2 of ada could make way for job 3 of bob. */
function contest(spec = {}, waiting = {}, minRunSeconds = 0) {
  const pool = new FairPool(1, minRunSeconds);
  pool.runOn("dev1", "ada", 4);
  const victim = pool.runOn("dev1", "ada", 4, { ...ON_NOTICE, ...spec });
  const job = pool.ask("bob", 1, waiting);
  const why = (change = {}) =>
    whyProtected(pool.state, { ...pool.job(victim), ...change }, pool.job(job), "fairShare", pool.now)?.why;
  return { pool, victim, job, why };
}

const shell = { kind: "customToolkit", commandLine: `${DETACHED_SHELL_START}idle=0` };
const IN_PLACE = { checkpoint: undefined, workingDirectory: "/nfs/run" };
const PREEMPTED = {
  attempt: 1,
  at: 0,
  rule: "fairShare",
  lostMs: 0,
  unsavedInARow: 0,
  fairCount: 1,
} as const;
const hundredGb = [{ id: "0".repeat(64), bytes: 100e9, nodes: ["dev1"] }];

describe("a job is not preempted", () => {
  it.each([
    [
      { checkpoint: undefined, savesOnNotice: undefined },
      "has not said that it resumes, by --checkpoint-mark or --saves-on-notice",
    ],
    [{ toolkit: shell }, "is a shell"],
    [{ requeue: false }, "must not be restarted (requeue: false)"],
    [{ onNodeLost: "fail" }, "must not be restarted (onNodeLost: fail)"],
    [{ deadline: 1_800_000_000_000 }, "has a deadline"],
    [{ priority: 1 }, "has a higher priority"],
  ])("with %j, by the scheduler or by a stale command", (spec, reason) => {
    const { pool, victim, job, why } = contest(spec);
    pool.after(5);
    expect([why(), pool.stops]).toEqual([reason, []]);
    const victims = [{ job: victim, attempt: 1, rule: "fairShare" as const }];
    const result = pool.apply({ kind: "makeRoom", at: pool.now, job, victims, room: [], freeAt: null });
    expect(result).toMatchObject({ kind: "refused", code: "stale" });
  });

  it("while it is held, paused or in a session", () => {
    const { pool, victim, why } = contest();
    const { state } = pool.job(victim);
    const paused = { ...pool.attempt(victim), absences: { pausedAt: pool.now } };
    expect(why()).toBeUndefined();
    expect(why({ held: { by: "ada" } })).toMatch(/is held/);
    expect(why({ state: { ...state, hasSession: true } })).toMatch(/session/);
    expect(why({ state: { ...state, attempt: paused } })).toBe("is paused");
  });

  it.each([
    { checkpointProblem: "the job saves in runs/, outside its checkpoint directory" },
    { steps: [{ attempt: 0, parts: [], unusedBy: [1] }] },
    { steps: [{ attempt: 1, parts: [], gang: { writers: 2 } }] },
    {
      spec: { checkpoint: { path: "out" }, toolkit: {} },
      steps: [{ attempt: 1, parts: [], grown: "results.csv" }],
    },
    { folderWarnings: [{ kind: "replaced" }] },
  ])("with a warning: %j", (change) => {
    expect(contest().why(change)).toBe("has a checkpoint warning");
  });

  it("again, if it did not save on notice", () => {
    const { pool, victim, job } = contest();
    pool.after(2, "leave");
    pool.finish(job);
    pool.after(0);
    const next = pool.ask("bob", 1);
    pool.after(60);
    expect(pool.stops).toHaveLength(1);
    expect(whyProtected(pool.state, pool.job(victim), pool.job(next), "fairShare", pool.now)?.why).toMatch(
      /did not save/,
    );
    expect(mayBackfill(pool.state, pool.job(victim), pool.now)).toBe(false);
  });

  it("on shared storage with less stated loss than the time since its named file", () => {
    const { pool, victim } = contest({ ...IN_PLACE, savesOnNotice: undefined });
    pool.skip(120_000);
    const unsavedFrom = pool.now - 9_000;
    pool.must(pool.report(victim, "dev1", { kind: "saved", at: pool.now - 2_000, unsavedFrom }));
    pool.after(0);
    const { at, lostMs } = pool.job(victim).preempted!;
    expect(lostMs).toBe(at - unsavedFrom);
  });

  it.each([
    ["exited", /no work was lost, if the program loads its save$/, false],
    ["unknown", /it declared no save in its last 2m\w*$/, false],
    ["terminated", /it declared no save in its last 2m\w*$/, true],
    ["failed", /it declared no save in its last 2m\w*$/, true],
  ] as const)("again, if it has no directory and has missed its save: %s", (savers, loss, isSpared) => {
    const { pool, victim } = contest(IN_PLACE);
    pool.after(2, "stay");
    pool.must(pool.report(victim, "dev1", { kind: "stopped", exits: [testExit(0, "stopped")], savers }));
    expect(pool.job(victim).state).toMatchObject({ because: expect.stringMatching(loss) });
    expect(mayBackfill(pool.state, pool.job(victim), pool.now)).toBe(!isSpared);
  });

  it("once its attempts together have run for its time limit", () => {
    const { pool, job } = contest({ maxRunSeconds: 3_600 });
    pool.after(50);
    pool.finish(job);
    pool.after(0);
    pool.ask("bob", 1);
    pool.after(11);
    expect(pool.stops).toHaveLength(1);
  });

  it("by the job that it has preempted", () => {
    const { pool, victim, job } = contest();
    const after = { ...pool.job(job), preempted: { ...PREEMPTED, by: victim } };
    expect(whyProtected(pool.state, pool.job(victim), after, "fairShare", pool.now)?.why).toMatch(
      /has preempted/,
    );
  });

  it("for a job that a new machine will take", () => {
    for (const most of [0, 1]) {
      const pool = new FairPool(1, null);
      const inPool = { pool: poolId("gpus") };
      const plan = testPlan({ dedicated: { least: 0, most } });
      pool.must({ kind: "createPool", at: pool.now, requestId: "create", plan });
      pool.register("own", { pool: "gpus" });
      pool.switchOn(0, "gpus");
      for (let job = 0; job < 2; job++) pool.runOn("own", "ada", 4, { ...ON_NOTICE, ...inPool });
      pool.ask("bob", 1, inPool);
      pool.after(2);
      pool.after(2);
      expect([pool.state.cloud.machines.size, pool.stops.length]).toEqual([most, 1 - most]);
    }
  });
});

describe("the minimum run time", () => {
  const minutesOf = (pool: FairPool, job: JobRecord) =>
    (Number(protectedUntil(pool.state, job, pool.now)) -
      ("startedAt" in job.state ? Number(job.state.startedAt) : 0)) /
    MINUTE_MS;

  it("is ten times the save and the restore, by size or as measured", () => {
    const { pool, victim } = contest();
    expect(minutesOf(pool, pool.job(victim))).toBe(0);
    pool.save(victim, { parts: hundredGb });
    expect(minutesOf(pool, pool.job(victim))).toBeCloseTo(267, 0);
    pool.save(victim, { parts: hundredGb, copy: { bytes: 50e9, ms: 30_000 } });
    expect(minutesOf(pool, { ...pool.job(victim), saveMs: 30_000 })).toBeCloseTo(20, 1);
  });

  it("does not let 100 GB move for a test of five minutes, nor hide a longer job behind that test", () => {
    const { pool, victim } = contest({}, { maxRunSeconds: 300 });
    pool.save(victim, { parts: hundredGb });
    pool.after(600);
    expect(pool.stops).toEqual([]);
    pool.ask("bob", 1, { maxRunSeconds: 7_200 });
    pool.after(2);
    expect(pool.stops).toEqual(["2 for 4 by fairShare"]);
  });

  it("grows without bound, slowly at first", () => {
    const { pool, victim } = contest({}, {}, 1_800);
    const after = (fairCount: number) =>
      minutesOf(pool, { ...pool.job(victim), preempted: { ...PREEMPTED, by: victim, fairCount } });
    expect([0, 2, 6, 15, 30].map(after)).toEqual([30, 30, 33, 61, 1_053]);
  });
});
