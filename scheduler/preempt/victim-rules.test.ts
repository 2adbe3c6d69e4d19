import { describe, expect, it } from "vitest";
import { orderByArrival } from "../cycle.fixture.ts";
import { nextDue } from "../cycle.ts";
import { FairPool, MINUTE_MS, ON_NOTICE, ON_TIMER } from "../cycle.fair-pool.fixture.ts";
import { DEFAULT_POOL, type JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { PREEMPTIONS_MAX } from "../../state/preemption.ts";

/** Jobs 1 to 4 of ada fill two nodes. */
function hog(spec: Partial<JobSpec> = ON_NOTICE, minRunSeconds: number | null = 1_800): FairPool {
  const pool = new FairPool(2, minRunSeconds);
  for (const node of ["dev1", "dev1", "dev2", "dev2"]) pool.runOn(node, "ada", 4, spec);
  return pool;
}

function lastReason(pool: FairPool, job: number): string {
  const outcome = pool.job(job).history.at(-1)?.outcome;
  return outcome?.kind === "retry" ? outcome.reason : "";
}

describe("fair-share preemption", () => {
  it("stops one job for a colleague, which resumes afterwards", () => {
    const pool = hog();
    const test = pool.ask("bob", 1);
    pool.after(31);
    expect(pool.stops).toEqual(["2 for 5 by fairShare"]);
    expect(pool.where(test)).toBe("dev1");
    expect(lastReason(pool, 2)).toBe("job 5 of bob (fair share) takes its place; no work was lost");
    pool.finish(test);
    pool.after(0);
    expect(pool.where(2 as JobId)).toBe("dev1");
  });

  it("does nothing without the switch", () => {
    const pool = hog(ON_NOTICE, null);
    pool.ask("bob", 1);
    pool.after(600);
    expect(pool.stops).toEqual([]);
  });

  it("wakes the scheduler after the job's minute, and at the end of the minimum run time", () => {
    const pool = hog();
    const test = pool.ask("bob", 1);
    expect(nextDue(pool.state, pool.now)).toBe(pool.job(test).queuedFrom + MINUTE_MS);
    pool.after(2);
    const due = nextDue(pool.state, pool.now) ?? 0;
    expect(due).toBe(Number(pool.state.preemptionCosts.get(1 as JobId)?.since) + 30 * MINUTE_MS);
    pool.after(27);
    expect(pool.stops).toEqual([]);
    pool.skip(due - pool.now);
    pool.after(0);
    expect(pool.stops).toEqual(["1 for 5 by fairShare"]);
  });

  it("stops at equal shares, and the victims do not strike back", () => {
    const pool = hog(ON_NOTICE, 0);
    for (let job = 0; job < 4; job++) pool.ask("bob", 4, ON_NOTICE);
    for (let round = 0; round < 5; round++) pool.after(10);
    expect(pool.stops).toHaveLength(2);
  });

  it("takes from the user who holds the most", () => {
    const pool = new FairPool(3);
    for (const node of ["dev1", "dev1", "dev2", "dev2"]) pool.runOn(node, "ada", 4, ON_NOTICE);
    for (let job = 0; job < 4; job++) pool.runOn("dev3", "cy", 2, ON_NOTICE);
    pool.ask("bob", 2);
    pool.after(31);
    expect(pool.stops).toEqual(["2 for 9 by fairShare"]);
  });

  it("counts what a gang takes from one user on all of its nodes", () => {
    const pool = hog();
    pool.ask("bob", 8, { nodeCount: 2 });
    pool.after(31);
    expect(pool.stops).toEqual([]);
    pool.cancel(5 as JobId);
    const gang = pool.ask("cy", 4, { nodeCount: 2 });
    pool.after(2);
    expect(pool.stops).toHaveLength(2);
    expect(pool.where(gang)).toBe("dev1 dev2");
  });

  it("lets a short test preempt on reserved nodes, which stay reserved meanwhile", () => {
    const pool = new FairPool(2);
    orderByArrival(pool);
    for (const node of ["dev1", "dev2"]) pool.runOn(node, "ada", 7, ON_NOTICE);
    pool.ask("bob", 8, { nodeCount: 2 });
    pool.after(31);
    const endless = pool.ask("cy", 2);
    const test = pool.ask("dan", 2, { maxRunSeconds: 300 });
    const small = pool.ask("cy", 1);
    pool.after(2, "stay");
    pool.after(0, "stay");
    pool.stop(1 as JobId);
    pool.after(0);
    expect(pool.stops).toEqual([`1 for ${test} by fairShare`]);
    expect([endless, test, small].map((job) => pool.where(job))).toEqual(["queued", "dev1", "queued"]);
  });

  it("counts slots where they are the larger share", () => {
    const pool = new FairPool(1);
    const cpus = { shape: { kind: "share", gpus: 0, slots: 4 } } as const;
    for (let job = 0; job < 4; job++) pool.runOn("dev1", "ada", 0, { ...ON_NOTICE, ...cpus });
    pool.ask("bob", 0, cpus);
    pool.after(31);
    expect(pool.stops).toEqual(["4 for 5 by fairShare"]);
  });

  it("serves a poor user behind an equal request of a rich one", () => {
    const pool = hog();
    pool.ask("ada", 4, ON_NOTICE);
    const late = pool.ask("bob", 4, ON_NOTICE);
    pool.after(31);
    expect(pool.where(late)).toBe("dev1");
  });

  it("keeps the freed GPUs from older jobs while the last victim saves", () => {
    const pool = hog();
    const older = pool.ask("ada", 4);
    const wide = pool.ask("bob", 8);
    pool.after(31, "stay");
    pool.stop(1 as JobId);
    pool.after(1);
    expect([pool.where(1 as JobId), pool.where(older)]).toEqual(["queued", "queued"]);
    pool.stop(2 as JobId);
    pool.after(0);
    expect(pool.where(wide)).toBe("dev1");
    expect(pool.stops).toHaveLength(2);
  });

  it("waits for the next save of a job that saves on a timer, and says what it lost", () => {
    const pool = hog(ON_TIMER);
    pool.ask("bob", 1);
    pool.after(40);
    pool.save(2 as JobId, { snapshot: { generation: 1, kind: "forced" } });
    pool.save(3 as JobId, { snapshot: { generation: 2, kind: "quiet" } });
    pool.after(0);
    expect(pool.stops).toEqual([]);
    pool.save(1 as JobId);
    pool.after(2);
    expect(lastReason(pool, 1)).toBe("job 5 of bob (fair share) takes its place; 2m1s of work was not saved");
  });

  it("does not count towards the limit on preemptions by priority", () => {
    const pool = new FairPool(1, 0);
    pool.runOn("dev1", "ada", 4);
    const long = pool.runOn("dev1", "ada", 4, ON_NOTICE);
    for (let round = 0; round <= PREEMPTIONS_MAX; round++) {
      const test = pool.ask("bob", 1);
      pool.after(30);
      pool.finish(test);
      pool.after(0);
    }
    expect(pool.job(long).preemptions).toBe(PREEMPTIONS_MAX + 1);
    const urgent = pool.ask("cy", 8, { priority: "high" });
    pool.after(0);
    expect(pool.where(urgent)).toBe("dev1");
  });

  it("stops nothing for a job that its quota holds back", () => {
    const pool = hog();
    const quota = { workspace: "", user: "bob", pool: DEFAULT_POOL, gpus: 1, jobs: null };
    pool.must({ kind: "setQuota", at: pool.now, requestId: "quota", quota });
    pool.ask("bob", 1);
    const second = pool.ask("bob", 1);
    pool.after(31);
    expect(pool.stops).toHaveLength(1);
    expect(pool.where(second)).toBe("queued");
  });
});

describe("consolidation", () => {
  function split(): FairPool {
    const pool = new FairPool(2);
    pool.runOn("dev1", "ada", 4, ON_NOTICE);
    pool.runOn("dev2", "ada", 2, ON_NOTICE);
    return pool;
  }

  it("moves the fewest GPUs", () => {
    const pool = split();
    const wide = pool.ask("ada", 8);
    pool.after(31);
    expect(pool.stops).toEqual(["2 for 3 by consolidation"]);
    expect([1, 2, wide].map((job) => pool.where(job as JobId))).toEqual(["dev1", "dev1", "dev2"]);
  });

  it("keeps the destination free while the job saves", () => {
    const pool = split();
    pool.ask("ada", 8);
    pool.after(31, "stay");
    const [large, small] = [pool.ask("bob", 4), pool.ask("bob", 2)];
    pool.after(0, "stay");
    expect([pool.where(large), pool.where(small)]).toEqual(["queued", "dev1"]);
    pool.stop(2 as JobId);
    pool.after(0, "stay");
    expect(pool.where(2 as JobId)).toBe("dev1");
  });

  it("moves no job that would not fit elsewhere", () => {
    const pool = new FairPool(3);
    for (const node of ["dev1", "dev2", "dev3"]) pool.runOn(node, "ada", 5, ON_NOTICE);
    pool.ask("ada", 8);
    pool.after(31);
    expect(pool.stops).toEqual([]);
  });

  it("moves a gang, which keeps the nodes that are not needed", () => {
    const pool = new FairPool(3);
    const gang = pool.runOn("dev1 dev2", "ada", 2, ON_NOTICE);
    pool.runOn("dev3", "ada", 6);
    const wide = pool.ask("ada", 8);
    pool.after(31);
    expect([pool.where(gang), pool.where(wide)]).toEqual(["dev2 dev3", "dev1"]);
  });
});

describe("preemptible backfill", () => {
  /** Job 2 of bob has both nodes reserved, and waits for job 1. */
  function reserved(): FairPool {
    const pool = new FairPool(2);
    orderByArrival(pool);
    pool.runOn("dev1", "ada", 1);
    pool.ask("bob", 8, { nodeCount: 2 });
    pool.after(11);
    return pool;
  }

  it("runs a resumable job on the reservation until that can be used", () => {
    const pool = reserved();
    const plain = pool.ask("ada", 4);
    const resumable = pool.ask("ada", 4, ON_TIMER);
    pool.after(0);
    expect([pool.where(plain), pool.job(resumable).state.kind]).toEqual(["queued", "running"]);
    pool.after(3);
    expect(pool.stops).toEqual([]);
    pool.finish(1 as JobId);
    pool.after(0);
    expect(pool.stops).toEqual(["4 for 2 by backfill"]);
    expect(pool.where(2 as JobId)).toBe("dev1 dev2");
  });

  it("protects the job like any other once the reservation is gone", () => {
    const pool = reserved();
    pool.ask("ada", 8, ON_NOTICE);
    pool.after(0);
    pool.cancel(2 as JobId);
    pool.ask("bob", 8, { nodeCount: 2 });
    pool.finish(1 as JobId);
    pool.after(5);
    expect(pool.stops).toEqual([]);
  });

  it("ends after three preemptions without a save", () => {
    const pool = new FairPool(1);
    pool.runOn("dev1", "ada", 1);
    const wide = Array.from({ length: 4 }, () => pool.ask("bob", 8));
    pool.after(11);
    const unsaved = pool.ask("cy", 4, { ...ON_TIMER, priority: -1 });
    const states = wide.map((job, round) => {
      pool.after(11);
      const state = pool.job(unsaved).state.kind;
      const blockers = [...pool.state.activeJobs()].filter(({ id }) => id !== unsaved);
      for (const { id } of blockers) pool.finish(id);
      pool.after(0);
      const blocker = pool.ask("ada", 1, { priority: "high", name: `blocker${round}` });
      pool.finish(job);
      pool.run(blocker, "dev1");
      return state;
    });
    expect(states).toEqual(["running", "running", "running", "queued"]);
  });
});

describe("a user's own long job with a time limit", () => {
  it.each([
    [1_800, ["1 for 2 by longJob"]],
    [null, []],
  ])("is preempted only with the switch: minRunTime %s", (minRunSeconds, stops) => {
    const pool = new FairPool(1, minRunSeconds);
    pool.runOn("dev1", "ada", 8, { ...ON_NOTICE, maxRunSeconds: 86_400 });
    pool.ask("ada", 8, { maxRunSeconds: 600 });
    pool.after(61);
    expect(pool.stops).toEqual(stops);
  });
});

describe("a user's own long job in a fair pool", () => {
  it("is preempted after each minimum run time, more than five times", () => {
    const pool = new FairPool(1);
    pool.runOn("dev1", "ada", 8, ON_NOTICE);
    for (let round = 0; round <= PREEMPTIONS_MAX; round++) {
      const test = pool.ask("ada", 1, { maxRunSeconds: 600 });
      pool.after(25);
      expect(pool.where(test)).toBe("queued");
      pool.after(10);
      pool.finish(test);
      pool.after(0);
    }
    expect(pool.stops).toHaveLength(PREEMPTIONS_MAX + 1);
  });

  it("leaves together with others for a wider job, once all have run four times as long as that needs", () => {
    const pool = new FairPool(1);
    for (let job = 0; job < 2; job++) pool.runOn("dev1", "ada", 4, ON_NOTICE);
    const test = pool.ask("ada", 8, { maxRunSeconds: 3_600 });
    pool.after(235);
    expect(pool.stops).toEqual([]);
    pool.skip(Number(nextDue(pool.state, pool.now)) - pool.now);
    pool.after(0);
    pool.skip(Number(nextDue(pool.state, pool.now)) - pool.now);
    pool.after(0);
    expect(pool.stops).toEqual(["1 for 3 by longJob", "2 for 3 by longJob"]);
    expect(pool.where(test)).toBe("dev1");
    expect(pool.job(test).submittedAt + 241 * MINUTE_MS).toBeGreaterThan(pool.now);
  });

  it("has the safeguards", () => {
    const pool = new FairPool(1);
    pool.runOn("dev1", "ada", 8, { ...ON_NOTICE, onNodeLost: "fail" });
    pool.ask("ada", 1, { maxRunSeconds: 600 });
    pool.after(600);
    expect(pool.stops).toEqual([]);
  });
});

describe("a chain of preemptions", () => {
  function twoLevels(lowSpec: Partial<JobSpec>): FairPool {
    const pool = new FairPool(2, null);
    pool.runOn("dev1", "ada", 8, { priority: "low" });
    pool.skip(MINUTE_MS);
    pool.runOn("dev2", "ada", 8, lowSpec);
    pool.ask("bob", 8, { priority: "high" });
    pool.after(0);
    return pool;
  }

  it("is priced as a whole, so one job stops and not two", () => {
    expect(twoLevels({}).stops).toEqual(["1 for 3 by priority"]);
  });

  it("costs nothing where the victim could preempt no other", () => {
    expect(twoLevels({ nodeNames: { only: ["dev2"] } }).stops).toEqual(["2 for 3 by priority"]);
  });
});

describe("a job that took 25 minutes to prepare", () => {
  function slowAndQuick(quickSpec: Partial<JobSpec>): FairPool {
    const pool = new FairPool(2);
    const slow = pool.ask("ada", 8, ON_NOTICE);
    pool.place(slow, "dev1");
    pool.skip(25 * MINUTE_MS);
    pool.prepare(slow);
    pool.start(slow);
    pool.runOn("dev2", "ada", 8, quickSpec);
    return pool;
  }

  it("runs for ten times as long, and is not stopped for a job of ten minutes", () => {
    const pool = slowAndQuick({});
    pool.ask("cy", 8, { maxRunSeconds: 600 });
    const job = pool.ask("bob", 8, ON_NOTICE);
    pool.after(249);
    expect(pool.stops).toEqual([]);
    pool.after(2);
    expect(pool.stops).toEqual([`1 for ${job} by fairShare`]);
  });

  it("is the dearer victim", () => {
    const pool = slowAndQuick(ON_NOTICE);
    pool.ask("bob", 8, { priority: "high" });
    pool.after(5);
    expect(pool.stops).toEqual(["2 for 3 by priority"]);
  });
});
