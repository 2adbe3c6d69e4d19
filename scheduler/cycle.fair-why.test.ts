import { expect, it } from "vitest";
import { FairPool, ON_NOTICE, ON_TIMER } from "./cycle.fair-pool.fixture.ts";
import { describeFairPreemption } from "./explain/fair-preemption.ts";
import { describeUnsavedWork } from "./explain/unsaved-work.ts";
import type { JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { Visibility } from "../state/visibility.ts";

function why(pool: FairPool, job: JobId, workspace: string | null = null): string | null {
  const visibility = new Visibility(pool.state, workspace);
  return describeFairPreemption({ view: pool.state, job: pool.job(job), now: pool.now, visibility });
}

/** Job 1 of ada has run 10 minutes longer than her job 2. */
function full(spec: Partial<JobSpec>, minRunSeconds: number | null = 1_800): FairPool {
  const pool = new FairPool(1, minRunSeconds);
  pool.runOn("dev1", "ada", 4, spec);
  pool.after(10);
  pool.runOn("dev1", "ada", 4, spec);
  return pool;
}

it("names the job that is preempted first, and when", () => {
  const pool = full(ON_NOTICE);
  const job = pool.ask("bob", 1);
  expect(why(pool, job)).toBe(
    "job 1 of ada can be preempted for fair share (GPUs held: ada 8, bob 0) in 19m54s",
  );
  pool.after(19.8);
  expect(pool.stops).toEqual([]);
  pool.after(0.1);
  expect(pool.stops).toEqual(["1 for 3 by fairShare"]);
});

it("says that a job on a timer has to save first", () => {
  const pool = full(ON_TIMER);
  const job = pool.ask("bob", 1);
  expect(why(pool, job)).toMatch(/in 19m54s, at a mark$/);
  pool.after(40);
  expect(why(pool, job)).toMatch(/at the next mark$/);
});

it("names a job that can move", () => {
  const pool = new FairPool(2, 0);
  for (const node of ["dev1", "dev2"]) pool.runOn(node, "ada", 4, ON_NOTICE);
  expect(why(pool, pool.ask("ada", 8))).toBe("job 1 of ada can move to other nodes for this job in 59s");
});

it("says when only the switch is missing, and nothing where it would not help", () => {
  const resumable = full(ON_NOTICE, null);
  expect(why(resumable, resumable.ask("bob", 1))).toMatch(
    /^job 1 of ada could be .* lacks "preemption: fair"/,
  );
  const plain = full({}, null);
  expect(why(plain, plain.ask("bob", 1))).toBeNull();
});

it.each([
  [{}, "bob", 1, "has not said that it resumes"],
  [{ ...ON_NOTICE, priority: "high" }, "bob", 1, "has a higher priority"],
  [ON_NOTICE, "ada", 1, "is of the same user"],
  [ON_NOTICE, "bob", 8, "its user would then hold less"],
  [{ ...ON_NOTICE, priority: "high" }, "ada", 1, "has a higher priority"],
] as const)("says why no job can be preempted: %j for %s", (spec, user, gpus, reason) => {
  const pool = full(spec);
  expect(why(pool, pool.ask(user, gpus))).toContain(`for it (job 1 of ada and 1 more: ${reason}`);
});

it("tells a member of another workspace nothing about the jobs' user", () => {
  for (const spec of [{}, ON_NOTICE]) {
    const pool = full(spec);
    const text = why(pool, pool.ask("bob", 1), "lab");
    expect(text).toContain("job 1");
    expect(text).not.toMatch(/ada|checkpoint/);
  }
});

it("does not say of a job that saves on SIGTERM that it has not said that it resumes", () => {
  const pool = full(ON_NOTICE);
  expect(describeUnsavedWork([pool.job(1)], pool.now)).toMatch(/of unsaved work, saves on SIGTERM$/);
});

it.each([ON_NOTICE, { priority: "low" } as const])(
  "says that a possible victim frees too little: %j",
  (spec) => {
    const pool = new FairPool(1);
    pool.runOn("dev1", "ada", 1, spec);
    pool.runOn("dev1", "ada", 7);
    expect(why(pool, pool.ask("bob", 2))).toContain("job 1 of ada: could be preempted, but frees too little");
  },
);

it("says that a user holds less already", () => {
  const pool = new FairPool(1);
  pool.runOn("dev1", "ada", 2, ON_NOTICE);
  pool.runOn("dev1", "bob", 6);
  expect(why(pool, pool.ask("bob", 1))).toContain("job 1 of ada: its user holds less");
});

it("says that only the victims together cost their user too much", () => {
  const pool = new FairPool(1);
  for (let job = 0; job < 4; job++) pool.runOn("dev1", "ada", 2, ON_NOTICE);
  expect(why(pool, pool.ask("bob", 6))).toContain(
    "together with other jobs, and its user would then hold less",
  );
});

it("says why a short job is no exception", () => {
  const pool = new FairPool(4);
  pool.runOn("dev1 dev2 dev3", "ada", 8, ON_NOTICE);
  pool.runOn("dev4", "bob", 8, { maxRunSeconds: 3_600 });
  expect(why(pool, pool.ask("bob", 1, { maxRunSeconds: 300 }))).toContain(
    "the short jobs of bob hold too many GPUs",
  );
});

it.each([1_800, null])("blames jobs of lower priority only once they rank ahead", (minRunSeconds) => {
  const pool = full({ priority: "low" }, minRunSeconds);
  expect(why(pool, pool.ask("bob", 1))).toBeNull();
  pool.skip(365 * 24 * 3_600_000);
  expect(why(pool, pool.ask("bob", 1))).toContain("early enough to rank ahead");
});

it("names no job on a node that has enough free", () => {
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 1);
  pool.runOn("dev2", "ada", 8);
  expect(why(pool, pool.ask("bob", 4, { nodeCount: 2 }))).toContain("(job 2 of ada: ");
});
