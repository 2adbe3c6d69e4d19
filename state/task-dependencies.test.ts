import { expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import { requeueOf, type JobChange } from "../model/job/job-change.ts";
import type { Dependency } from "../model/job/job.ts";
import { endOf } from "./dependencies.ts";
import { eventsOf } from "./events/events.fixture.ts";
import { NEW_TASK_RECORDS_MAX } from "./skipped-tasks.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

function cluster(): TestCluster {
  const on = new TestCluster();
  on.register("n1");
  return on;
}

function run(on: TestCluster, job: JobId, code: number): void {
  on.run(job, "n1");
  on.exit(job, "n1", code);
  on.stop(job);
}

const follow = (on: TestCluster, count: number, ...sources: JobId[]): JobId =>
  on.submitArray(count, null, { after: sources.map((job) => ({ rule: "aftercorr", job })) });

/** A letter for each task: it waits, is queued, or was cancelled. */
function tasks(on: TestCluster, array: JobId, count: number): string {
  const queued = new Set([...on.state.queuedJobs()].map(({ id }) => id));
  return Array.from({ length: count }, (_, index) => {
    const { id, state } = on.job(memberId(array, index));
    if (state.kind !== "queued") return state.kind[0];
    expect("waitsFor" in state).toBe(!queued.has(id));
    return queued.has(id) ? "q" : "w";
  }).join("");
}

it("releases or cancels each task with its counterpart, also down a chain", () => {
  const on = cluster();
  const first = on.submitArray(3);
  const second = follow(on, 3, first);
  const third = follow(on, 3, second);
  const cleanUp = on.submit({ after: [{ rule: "after", job: third }] });
  expect(tasks(on, second, 3)).toBe("www");
  run(on, memberId(first, 1), 0);
  run(on, memberId(first, 0), 3);
  expect([tasks(on, second, 3), tasks(on, third, 3)]).toEqual(["cqw", "cww"]);
  on.cancel(first);
  expect([tasks(on, second, 3), tasks(on, third, 3)]).toEqual(["cqc", "cwc"]);
  run(on, memberId(second, 1), 0);
  run(on, memberId(third, 1), 0);
  expect(endOf(on.state, third)).toBe("failed");
  expect(on.job(cleanUp).state).toMatchObject({ kind: "queued" });
  expect(on.job(cleanUp).state).not.toHaveProperty("waitsFor");
});

it("counts the tasks that ended before the submit", () => {
  const on = cluster();
  const first = on.submitArray(2);
  run(on, memberId(first, 0), 3);
  run(on, memberId(first, 1), 0);
  expect(tasks(on, follow(on, 2, first), 2)).toBe("cq");
});

it("waits for the counterparts in all arrays, and for the whole of one that has none", () => {
  const on = cluster();
  const [short, long] = [on.submitArray(2), on.submitArray(3)];
  const last = follow(on, 3, short, long);
  for (const index of [0, 2]) run(on, memberId(long, index), 0);
  expect(tasks(on, last, 3)).toBe("www");
  run(on, memberId(short, 0), 0);
  expect(tasks(on, last, 3)).toBe("qww");
  run(on, memberId(short, 1), 0);
  expect(tasks(on, last, 3)).toBe("qwq");
});

it("keeps the array's limit on running tasks", () => {
  const on = cluster();
  const first = on.submitArray(3);
  const second = on.submitArray(3, 1, { after: [{ rule: "aftercorr", job: first }] });
  for (const index of [1, 2]) run(on, memberId(first, index), 0);
  const ofSecond = [...on.state.queuedJobs()].filter(({ spec }) => spec.member?.array === second);
  expect(ofSecond.map(({ id }) => id)).toEqual([memberId(second, 1)]);
});

it("keeps an afterok beside an aftercorr on the same array", () => {
  const on = cluster();
  const job = on.submitArray(2);
  const second = on.submitArray(2, null, {
    after: [
      { rule: "aftercorr", job },
      { rule: "afterok", job },
    ],
  });
  run(on, memberId(job, 0), 0);
  expect(tasks(on, second, 2)).toBe("ww");
  run(on, memberId(job, 1), 3);
  expect(tasks(on, second, 2)).toBe("cc");
});

it.each(["array", "task"])(
  "keeps the wait for a counterpart's files when the %s gets other dependencies",
  (what) => {
    const on = cluster();
    const [first, gate] = [on.submitArray(2), on.submit()];
    const after: Dependency[] = [
      { rule: "aftercorr", job: first },
      { rule: "afterok", job: first },
      { rule: "afterok", job: gate },
    ];
    const second = on.submitArray(2, null, { after, inputsFrom: [first] });
    run(on, memberId(first, 0), 0);
    const job = what === "array" ? second : memberId(second, 1);
    const change = { kind: "update", update: { after: [] } } as const;
    on.must({ kind: "changeJob", at: on.now, requestId: "update", job, change, by: "alice" });
    expect(tasks(on, second, 2)).toBe(what === "array" ? "qw" : "ww");
    run(on, memberId(first, 1), 0);
    expect(tasks(on, second, 2)).toBe(what === "array" ? "qq" : "wq");
  },
);

const singleton = { name: "link", singleton: true } as const;
const waits = (on: TestCluster, ...jobs: JobId[]): boolean[] =>
  jobs.map((id) => "waitsFor" in on.job(id).state);

it("runs a user's singletons of one name in turn, however the earlier ones end", () => {
  const on = cluster();
  const gate = on.submit();
  const a = on.submit({ name: "link" });
  const b = on.submit({ ...singleton, after: [{ rule: "afterok", job: gate }] });
  const [c, d] = [on.submit(singleton), on.submit(singleton)];
  const ofBob = on.submit(singleton, "other", "bob");
  expect(waits(on, a, b, c, d, ofBob)).toEqual([false, true, true, true, false]);
  on.cancel(gate);
  on.cancel(c);
  expect(on.job(b).state.kind).toBe("cancelled");
  expect(waits(on, d)).toEqual([true]);
  run(on, a, 3);
  expect(on.job(d).state).toMatchObject({ kind: "queued" });
  expect(waits(on, d)).toEqual([false]);
});

it("lets a singleton wait for all tasks of an array, which do not wait for each other", () => {
  const on = cluster();
  const first = on.submit(singleton);
  const array = on.submitArray(2, null, singleton);
  const last = on.submit(singleton);
  expect(tasks(on, array, 2)).toBe("ww");
  run(on, first, 0);
  expect(tasks(on, array, 2)).toBe("qq");
  run(on, memberId(array, 1), 0);
  expect(waits(on, last)).toEqual([true]);
  run(on, memberId(array, 0), 0);
  expect(waits(on, last)).toEqual([false]);
});

it("lets a requeued singleton wait for a later one that has begun", () => {
  const on = cluster();
  const [a, b, c] = [on.submit(singleton), on.submit(singleton), on.submit(singleton)];
  run(on, a, 3);
  const change = requeueOf(on.job(a), false);
  on.must({ kind: "changeJob", at: on.now, requestId: "requeue", job: a, change, by: "alice" });
  expect(waits(on, a, b, c)).toEqual([true, false, true]);
  run(on, b, 0);
  expect(waits(on, a, c)).toEqual([false, true]);
});

it("lets a singleton look again when its last other dependency ends", () => {
  const on = cluster();
  const [a, gate] = [on.submit(singleton), on.submit()];
  run(on, a, 3);
  const b = on.submit({ ...singleton, after: [{ rule: "afterok", job: gate }] });
  const change = requeueOf(on.job(a), false);
  on.must({ kind: "changeJob", at: on.now, requestId: "requeue", job: a, change, by: "alice" });
  run(on, gate, 0);
  expect(waits(on, a, b)).toEqual([false, true]);
});

it("keeps many skipped tasks in their array's record, where they act as any other", () => {
  const on = cluster();
  const count = NEW_TASK_RECORDS_MAX + 3;
  const first = on.submitArray(count);
  const second = follow(on, count, first);
  const third = follow(on, count, second);
  const ofTask = on.submit({ after: [{ rule: "afterok", job: memberId(third, 7) }] });
  const cleanUp = on.submit({ after: [{ rule: "after", job: third }] });
  const change = (job: JobId, asked: JobChange) =>
    on.must({ kind: "changeJob", at: on.now, requestId: `${on.now}`, job, change: asked, by: "alice" });
  change(memberId(second, 2), { kind: "hold" });
  run(on, memberId(first, 1), 0);
  const cancelledAt = on.now;
  on.cancel(first);
  expect([tasks(on, second, 4), tasks(on, third, 4)]).toEqual(["cqcc", "cwcc"]);
  expect([...on.state.jobs.keys()]).toEqual([ofTask, cleanUp, memberId(first, 1)]);
  expect(on.job(memberId(second, 2)).state).toEqual({
    kind: "cancelled",
    endedAt: cancelledAt,
    skipped: true,
    reason: `aftercorr:${first} can never be satisfied: the task with the same index in array ${first} has not succeeded`,
  });
  expect(endOf(on.state, ofTask)).toBe("skipped");
  expect(eventsOf(on.log).findLast(({ job }) => job === third)).toMatchObject({
    kind: "job.cancelled",
    text: expect.stringContaining(`${count - 1} tasks of array ${third} (train) were cancelled: aftercorr`),
  });

  for (const array of [first, second])
    change(memberId(array, 3), requeueOf(on.job(memberId(array, 3)), false));
  expect(tasks(on, second, 5)).toBe("cqcwc");
  for (const array of [first, second])
    change(memberId(array, 2), requeueOf(on.job(memberId(array, 2)), false));
  expect([2, 3].map((index) => on.job(memberId(second, index)).held?.by)).toEqual(["alice", undefined]);

  run(on, memberId(second, 1), 0);
  expect(waits(on, cleanUp)).toEqual([true]);
  run(on, memberId(third, 1), 0);
  expect(waits(on, cleanUp)).toEqual([false]);
});

it("has an event for many tasks that are skipped at their submit", () => {
  const on = cluster();
  const count = NEW_TASK_RECORDS_MAX + 1;
  const first = on.submitArray(count);
  on.cancel(first);
  const second = follow(on, count, first);
  expect(eventsOf(on.log).filter(({ job }) => job === second)).toMatchObject([
    { kind: "job.submitted" },
    { kind: "job.cancelled", text: expect.stringContaining(`${count} tasks of array ${second}`) },
  ]);
});
