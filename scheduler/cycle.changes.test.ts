import { beforeEach, describe, expect, it } from "vitest";
import { gpus, runFor, step } from "./cycle.fixture.ts";
import { nextDue } from "./cycle.ts";
import { describePenalty } from "./explain/penalty.ts";
import { jobId, poolId, type JobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import { requeueOf, type JobChange, type JobUpdate } from "../model/job/job-change.ts";
import { inShort } from "../model/job/removal.ts";
import { TestCluster, testSpec } from "../state/testing/cluster.fixture.ts";
import { Visibility } from "../state/visibility.ts";

const HOUR = 3_600_000;

let on: TestCluster;
beforeEach(() => {
  on = new TestCluster();
  on.register("a");
});

const request = () => ({ at: on.now, requestId: `change-${on.log.length}` });
const addUser = (name: string) =>
  on.must({ kind: "setPerson", ...request(), name, role: "contributor", by: "admin" });
const update = (job: JobId, values: JobUpdate, by?: string) =>
  ask(job, { kind: "update", update: values }, by);
const requeue = (job: JobId, by?: string) => ask(job, requeueOf(on.state.job(job) && on.job(job), false), by);

/** The reason of the refusal, or `applied`. */
function ask(job: JobId, change: JobChange, by = "alice"): string {
  const result = on.apply({ kind: "changeJob", ...request(), job, change, by });
  return result.kind === "refused" ? result.reason : result.kind;
}

function end(job: JobId, code: number): void {
  on.exit(job, "a", code);
  on.stop(job);
}

describe("an update", () => {
  it("keeps the job's place in the queue", () => {
    const first = on.submit(gpus(8));
    on.submit(gpus(8));
    update(first, { priority: "low" });
    update(first, { priority: "normal", name: "renamed" });
    expect(step(on)).toEqual(["placeGang 1"]);
  });

  it("of a running job's priority decides whether it is preempted", () => {
    const running = runFor(on, HOUR, gpus(8), "a");
    on.submit(gpus(8));
    expect(step(on)).toEqual([]);
    update(running, { priority: "low" });
    expect(step(on)).toEqual(["job 2 takes the place of 1 on a"]);
  });

  it("extends a time limit, even against an end that was planned before", () => {
    const job = runFor(on, HOUR, { maxRunSeconds: 3_600 }, "a");
    update(job, { maxRunSeconds: 7_200 });
    expect(on.apply({ kind: "endOverdue", at: on.now, job, attempt: 1 }).kind).toBe("refused");
    expect(step(on)).toEqual([]);
    on.skip(HOUR);
    expect(step(on)).toEqual(["endOverdue 1"]);
  });

  it("delays another user's reservation only for an operator", () => {
    addUser("alice");
    const job = runFor(on, 0, gpus(4, { maxRunSeconds: 36_000 }), "a");
    on.must({ kind: "submitJob", ...request(), spec: testSpec(gpus(8)), submittedBy: "bob" });
    on.skip(2 * HOUR);
    step(on);
    expect(update(job, { maxRunSeconds: null })).toContain("ask an operator");
    expect(update(job, { maxRunSeconds: null }, "admin")).toBe("applied");
  });

  it("is refused if it would end the job, or move a running one", () => {
    const running = runFor(on, HOUR, {}, "a");
    const urgent = on.submit({ deadline: on.now + HOUR });
    expect(update(running, { maxRunSeconds: 60 })).toContain("has already run for");
    expect(update(running, { pool: poolId("other") })).toContain("gpumesh job requeue 1 --hold");
    expect(update(urgent, { maxRunSeconds: 7_200 })).toContain("would not finish by its deadline");
  });

  it("of an array reaches all tasks, but running ones keep their pool", () => {
    const array = on.submitArray(2, 1);
    on.run(memberId(array, 0), "a");
    expect(update(memberId(array, 1), { priority: 7 })).toContain("update the whole array");
    update(array, { priority: 7, pool: poolId("other") });
    expect([0, 1].map((index) => on.job(memberId(array, index)).spec)).toMatchObject([
      { priority: 7, pool: "default" },
      { priority: 7, pool: "other" },
    ]);
  });

  it("of a sweep reaches present and future trials, which keep their names", () => {
    const sweep = jobId(1);
    const submitTrial = (index: number) =>
      on.must({
        kind: "submitTrial",
        at: on.now,
        spec: testSpec({ name: "trial", trial: { sweep, index, parameters: {} } }),
      });
    on.must({
      kind: "submitSweep",
      ...request(),
      submittedBy: "alice",
      sweep: { name: "old", file: "", trials: 2, atOnce: 2 },
    });
    submitTrial(0);
    update(sweep, { priority: 7 });
    update(sweep, { name: "new" });
    submitTrial(1);
    for (const id of [2, 3]) expect(on.job(id).spec).toMatchObject({ priority: 7, name: "trial" });
    expect(on.state.sweeps.get(sweep)?.name).toBe("new");
  });
});

describe("a requeue", () => {
  it("is no failure, whatever the exit code, and dependants go on waiting", () => {
    const job = runFor(on, HOUR, { maxRetries: 0 }, "a");
    const next = on.submit({ after: [{ rule: "after", job }] });
    requeue(job);
    end(job, 255);
    expect(on.job(job)).toMatchObject({
      failures: 0,
      interruptions: 0,
      preemptions: 0,
      used: { evictions: 0 },
    });
    expect(on.job(next).state).toHaveProperty("waitsFor");
    expect(step(on)).toEqual(["placeGang 1"]);
  });

  it("overrides a time limit, but no cancel", () => {
    const job = runFor(on, HOUR, { maxRunSeconds: 60 }, "a");
    step(on);
    requeue(job);
    on.stop(job);
    on.run(job, "a");
    on.cancel(job);
    expect(requeue(job)).toContain("is being cancelled");
  });

  it("restores an ended job that a voter keeps only in short", () => {
    const job = runFor(on, 0, {}, "a");
    end(job, 1);
    const whole = on.job(job);
    on.state.restoreJob(inShort(whole));
    expect(ask(job, { kind: "requeue" })).toContain("has just ended");
    ask(job, requeueOf(whole, true));
    expect(on.job(job)).toMatchObject({ spec: whole.spec, state: { kind: "queued" }, held: { by: "alice" } });
    expect(on.job(job)).not.toHaveProperty("isShort");
  });

  it("revives a pipeline from its first job on", () => {
    const job = runFor(on, 0, {}, "a");
    const next = on.submit({ after: [{ rule: "afterok", job }], inputsFrom: [job] });
    end(job, 1);
    expect(requeue(next)).toContain("job 1 has not succeeded");
    expect([requeue(job), requeue(next)]).toEqual(["applied", "applied"]);
    on.run(job, "a");
    end(job, 0);
    expect(step(on)).toEqual(["placeGang 2"]);
    expect(requeue(job)).toContain("job 2 needs this job's output as input");
  });

  it("of an ended job is for its user and operators, within its retention", () => {
    addUser("bob");
    const job = on.submit();
    on.cancel(job);
    expect(requeue(job, "bob")).toContain("would run it as alice");
    on.skip(8 * 24 * HOUR);
    expect(requeue(job)).toContain("its retention period ended");
  });
});

it("a begin time keeps jobs and arrays queued until then, also after a release", () => {
  const begin = on.now + HOUR;
  const job = on.submit(gpus(1, { begin }));
  on.submitArray(1, null, gpus(1, { begin }));
  ask(job, { kind: "hold" });
  ask(job, { kind: "release" });
  expect([step(on), nextDue(on.state, on.now)]).toEqual([[], begin]);
  on.skip(HOUR);
  expect([...step(on), ...step(on)]).toEqual(["beginDue ", "placeGang 1", "placeGang 3"]);
});

it("the size of a job without GPUs is told in CPU slots", () => {
  const job = on.submit({ shape: { kind: "share", gpus: 0, slots: 3 }, maxRunSeconds: 60 });
  const question = {
    view: on.state,
    job: on.job(job),
    now: on.now,
    visibility: new Visibility(on.state, null),
  };
  expect(describePenalty(question)).toContain("its size (3 CPU slots for 1 min");
});
