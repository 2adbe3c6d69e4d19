import { expect, it } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE, ON_TIMER, ONLY_DIRECTORY } from "./cycle.fair-pool.fixture.ts";
import type { JobSpec } from "../model/job/job.ts";
import { whyNeverPreempted } from "../state/protection.ts";
import { inheritedCheckpoints } from "../state/source-jobs.ts";

/** The job has filled the only node for ten minutes. */
function running(spec: Partial<JobSpec>, pool = new FairPool(1, null)) {
  const job = pool.runOn("dev1", "ada", 8, spec);
  pool.skip(10 * MINUTE_MS);
  const test = (requestId = `test-${pool.log.length}`) =>
    pool.apply({
      kind: "testResume",
      at: pool.now,
      requestId,
      job,
      attempt: pool.job(job).attempts,
      by: "ada",
    });
  const restart = ({ saves }: { saves: boolean }) => {
    if (saves) pool.save(job, { onNotice: true });
    pool.stop(job);
    pool.after(0);
  };
  return { pool, job, test, restart };
}

it.each([null, 1_800])(
  "a tested job gets its GPUs back before an older job (minRunTime %s)",
  (minRunSeconds) => {
    const pool = new FairPool(1, minRunSeconds);
    const older = pool.ask("bob", 8);
    const { job, test, restart } = running(ON_NOTICE, pool);
    test("once");
    pool.after(0);
    restart({ saves: true });
    expect(test("once").kind).toBe("applied");
    expect([pool.where(job), pool.where(older)]).toEqual(["dev1", "queued"]);
    expect(pool.job(job)).toMatchObject({ attempts: 2, preemptions: 0, used: { evictions: 0 } });
  },
);

it.each<[Partial<JobSpec>, string]>([
  [{ ...ON_NOTICE, requeue: false }, "must not be restarted"],
  [{ ...ON_NOTICE, maxRunSeconds: 600 }, "whole time limit"],
  [{}, "--checkpoint"],
  [ON_TIMER, "not at a mark"],
])("a job with %j is not stopped: %s", (spec, why) => {
  expect(JSON.stringify(running(spec).test())).toContain(why);
});

it("a job on shared storage gets no grace period after its mark", () => {
  const { pool, job, test } = running({ ...ONLY_DIRECTORY, workingDirectory: "/home/ada" });
  pool.must(pool.report(job, "dev1", { kind: "saved", at: pool.now }));
  test();
  expect(pool.job(job).state).toMatchObject({ kind: "terminating", graceMs: 0 });
});

it("the newest preemption or test decides whether a job is spared for a missed save", () => {
  const { pool, job, test, restart } = running(ON_NOTICE);
  const urgent = pool.ask("bob", 8, { priority: "high" });
  pool.after(0, "leave");
  pool.finish(urgent);
  pool.after(0);
  const isSpared = () => whyNeverPreempted(pool.job(job), pool.now) !== null;
  expect(isSpared()).toBe(true);
  for (const saves of [true, false]) {
    pool.skip(MINUTE_MS);
    test();
    restart({ saves });
    expect(isSpared()).toBe(!saves);
  }
});

it("the tested save outlasts later attempts, whose reads are no evidence", () => {
  const { pool, job, test, restart } = running(ON_NOTICE);
  test();
  pool.save(job, { name: "tested", onNotice: true });
  for (const attempt of [2, 3, 4]) {
    restart({ saves: attempt > 2 });
    const change = { kind: "reading", attempt, awaitsRead: false, hasRead: attempt > 2 } as const;
    pool.must({ kind: "noteCheckpoint", at: pool.now, job, change });
    pool.save(job);
    pool.skip(MINUTE_MS);
    pool.must({
      kind: "changeJob",
      at: pool.now,
      requestId: `again-${attempt}`,
      job,
      change: { kind: "requeue" },
      by: "ada",
    });
  }
  const { spec, resumeTest } = pool.job(job);
  const { steps } = inheritedCheckpoints(pool.state, { ...spec, resumes: { job, first: job, attempt: 2 } });
  expect(steps).toMatchObject([{ name: "tested" }]);
  expect(resumeTest?.reading).toBe("unseen");
});
