import { describe, expect, it } from "vitest";
import { orderByArrival, step } from "./cycle.fixture.ts";
import { FairPool, MINUTE_MS, ON_NOTICE, ON_TIMER, ONLY_DIRECTORY } from "./cycle.fair-pool.fixture.ts";
import { checkpointStatus } from "./explain/checkpoint-status.ts";
import { describeFairPreemption } from "./explain/fair-preemption.ts";
import { SBATCH_SIGNAL_START } from "../model/job/saves-on-notice.ts";
import { chooseCheckpoint } from "../state/resume-choice.ts";
import { backfillsFor, mayBackfill, whyNeverPreempted } from "../state/protection.ts";
import { testExit } from "../state/testing/cluster.fixture.ts";

const GUESS = { snapshot: { generation: 1, kind: "quiet" }, savedBytes: 1e9 } as const;
const ON_SHARED_STORAGE = { ...ONLY_DIRECTORY, workingDirectory: "/home/ada" };
const SBATCH_SIGNAL = { ...ON_NOTICE, onPreempt: `${SBATCH_SIGNAL_START}USR1@90` };
const SEES_ALL = { showsWorkspace: () => true, showsUsageOf: () => true } as never;

/** A short job has waited for two hours, for which the rule could preempt `victim`. */
function contest(rule: "fairShare" | "longJob", spec: object) {
  const pool = new FairPool(1, 0);
  pool.runOn("dev1", "ada", 4);
  const victim = pool.runOn("dev1", "ada", 4, spec);
  const ask = () => pool.ask(rule === "fairShare" ? "bob" : "ada", 1, { maxRunSeconds: 300 });
  const job = ask();
  pool.skip(120 * MINUTE_MS);
  const note = (more: object) => pool.must({ kind: "noteCheckpoint", at: pool.now, job: victim, ...more });
  const why = () =>
    describeFairPreemption({ view: pool.state, job: pool.job(job), now: pool.now, visibility: SEES_ALL });
  const reason = () =>
    pool.job(victim).history.map(({ outcome }) => "reason" in outcome && outcome.reason)[0];
  return { pool, victim, job, ask, note, why, reason };
}

describe.each(["fairShare", "longJob"] as const)("the rule %s", (rule) => {
  it.each([
    ["a directory", ONLY_DIRECTORY],
    ["sbatch --signal", SBATCH_SIGNAL],
  ])("spares a job that has only %s, and says so", (_, spec) => {
    const { pool, victim, job, note, why } = contest(rule, spec);
    pool.save(victim, GUESS);
    note({});
    pool.after(0);
    expect(pool.stops).toEqual([]);
    expect(why()).toContain("has not said that it resumes");
    const victims = [{ job: victim, attempt: 1, ...(rule === "fairShare" && { rule }) }];
    const result = pool.apply({ kind: "makeRoom", at: pool.now, job, victims, room: [], freeAt: null });
    expect(result.kind).toBe("refused");
  });

  it("preempts that job once it marks, and counts the loss from the mark", () => {
    const { pool, victim, reason } = contest(rule, ONLY_DIRECTORY);
    pool.save(victim, { declaredAt: pool.now - 2 * MINUTE_MS, savedBytes: 10 });
    pool.after(0);
    expect(reason()).toMatch(/; 2m\w* of work was not saved$/);
  });

  it.each([ON_SHARED_STORAGE, { workingDirectory: "/nfs/run" }])(
    "stops a job without snapshots only right at a mark: %j",
    (spec) => {
      const { pool, victim, note } = contest(rule, spec);
      const mark = () => pool.must(pool.report(victim, "dev1", { kind: "saved", at: pool.now }));
      mark();
      pool.after(1);
      mark();
      note({ change: { kind: "passed", attempt: 1, markedAt: pool.job(victim).mark?.at, why: "x changed" } });
      pool.after(0);
      expect(pool.stops).toEqual([]);
      mark();
      pool.after(0, "stay");
      expect(pool.job(victim).state).toMatchObject({ kind: "terminating", graceMs: 0 });
      pool.stop(victim);
      expect(mayBackfill(pool.state, pool.job(victim), pool.now)).toBe(false);
    },
  );

  it("spares a job until it has read its restored checkpoint", () => {
    const { pool, note } = contest(rule, ON_NOTICE);
    for (const awaitsRead of [true, false]) {
      note({ change: { kind: "reading", attempt: 1, awaitsRead } });
      pool.after(0);
      expect(pool.stops).toHaveLength(awaitsRead ? 0 : 1);
    }
  });

  it("spares a job that must not restart", () => {
    const { pool } = contest(rule, { ...ON_NOTICE, onNodeLost: "fail" });
    pool.after(0);
    expect(pool.stops).toEqual([]);
  });

  it("spares a job whose save outlasts its grace period", () => {
    const { pool, victim, why } = contest(rule, ON_NOTICE);
    pool.must(pool.report(victim, "dev1", { kind: "saved", at: pool.now, tookMs: 31_000 }));
    pool.after(0);
    expect(why()).toContain("needs longer to save than its grace period");
  });

  it("takes no snapshot of the grace period for a save at SIGTERM, and spares that job from then on", () => {
    const { pool, victim, job, ask, reason } = contest(rule, ON_NOTICE);
    pool.after(0, "stay");
    pool.save(victim, GUESS);
    pool.stop(victim);
    expect(reason()).toMatch(
      /resumes from the last snapshot of out, at .* it declared no save in its last 2h/,
    );
    pool.after(0);
    pool.finish(job);
    pool.after(0);
    ask();
    pool.after(6_000);
    expect(pool.stops).toHaveLength(1);
  });

  it("corrects the loss of a job that does not read its checkpoint, and spares it in all later attempts", () => {
    const { pool, victim, job, note, reason } = contest(rule, ON_NOTICE);
    pool.after(0);
    expect(reason()).toMatch(/no work was lost$/);
    pool.finish(job);
    pool.after(0);
    for (let reports = 0; reports < 2; reports++) note({ change: { kind: "unread", attempt: 2 } });
    expect(reason()).toMatch(/its place; all 2h\w* of its work was lost, because [^;]*$/);
    const { usefulMs, repeatedMs = 0 } = pool.job(victim).used?.goodput ?? {};
    expect([usefulMs, Math.round(repeatedMs / MINUTE_MS)]).toEqual([0, 120]);
    expect(whyNeverPreempted({ ...pool.job(victim), attempts: 3 }, pool.now)).toMatch(/did not read/);
  });
});

it("an attempt that fails before it reads its checkpoint loses no earlier work", () => {
  const { pool, victim, job, note, reason } = contest("fairShare", ON_NOTICE);
  pool.after(0);
  pool.finish(job);
  pool.after(0);
  pool.must(pool.report(victim, "dev1", { kind: "exited", exits: [testExit(1)] }));
  note({ change: { kind: "unread", attempt: 2 } });
  expect(reason()).toMatch(/no work was lost$/);
});

it("priority stops any job, and names the last write as no more than that", () => {
  const pool = new FairPool(1, null);
  const victim = pool.runOn("dev1", "ada", 8, ON_SHARED_STORAGE);
  pool.skip(10 * MINUTE_MS);
  pool.save(victim, { snapshot: undefined } as never);
  pool.ask("bob", 1, { priority: "high" });
  pool.after(0);
  expect(JSON.stringify(pool.job(victim).state)).toMatch(
    /resumes from the last write in out, at .* no save in its last 10m/,
  );
});

it("a mark on shared storage is shown as the job's save, whatever is written later", () => {
  const { pool, victim } = contest("fairShare", ON_SHARED_STORAGE);
  const savedAtMs = pool.now;
  pool.must(pool.report(victim, "dev1", { kind: "saved", at: savedAtMs }));
  pool.save(victim, { snapshot: undefined } as never);
  expect(checkpointStatus(pool.state, pool.job(victim), pool.now)).toMatchObject({
    savedAtMs,
    declared: true,
  });
});

describe("a mark", () => {
  /** A job of bob needs the node of ada's job, which marks once. Times are minutes before the scheduler decides. */
  function decide(markedAgo: number, queuedAgo: number): readonly string[] {
    const pool = new FairPool(1, 0);
    pool.runOn("dev1", "ada", 4);
    const victim = pool.runOn("dev1", "ada", 4, ON_TIMER);
    for (let ago = 60; ago > 0; ago--) {
      if (ago === queuedAgo) pool.ask("bob", 1);
      if (ago === markedAgo) pool.save(victim);
      pool.skip(MINUTE_MS);
    }
    return step(pool).filter((command) => !command.includes("nobody"));
  }
  const STOP = ["job 3 takes the place of 2 (fairShare) on dev1"];

  it("counts for 20 minutes if it came during the wait", () => {
    expect([decide(19, 40), decide(21, 40)]).toEqual([STOP, []]);
  });

  it("counts if it came at most 5 minutes before the wait", () => {
    expect([decide(14, 10), decide(16, 10)]).toEqual([STOP, []]);
  });
});

describe("a reservation", () => {
  function reserve(pool: FairPool) {
    orderByArrival(pool);
    const blocker = pool.runOn("dev1", "cy", 4, { maxRunSeconds: 36_000 });
    const wide = pool.ask("bob", 8);
    pool.after(11);
    return { blocker, wide };
  }

  it.each([
    [ON_NOTICE, "dev1"],
    [ON_TIMER, "dev1"],
    [ONLY_DIRECTORY, "queued"],
    [SBATCH_SIGNAL, "queued"],
  ])("takes only a job that has promised its saves: %j", (spec, place) => {
    const pool = new FairPool(1);
    reserve(pool);
    const job = pool.ask("ada", 4, spec);
    pool.after(0);
    expect(pool.where(job)).toBe(place);
  });

  it("takes a job that has marked before, which then resumes from that mark and not from a later guess", () => {
    const pool = new FairPool(1);
    const job = pool.runOn("dev1", "ada", 4, ONLY_DIRECTORY);
    pool.save(job, { name: "marked" });
    const { blocker, wide } = reserve(pool);
    pool.must(pool.report(job, "dev1", { kind: "stopped", exits: [] }));
    pool.after(1);
    expect(backfillsFor(pool.job(job), pool.job(wide))).toBe(true);
    for (let saves = 0; saves < 5; saves++) pool.save(job, { ...GUESS, marking: "active" });
    pool.finish(blocker);
    pool.after(0);
    expect(pool.stops).toEqual([`${job} for ${wide} by backfill`]);
    expect(chooseCheckpoint(pool.state, pool.job(job))?.name).toBe("marked");
  });
});
