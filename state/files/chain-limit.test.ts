import { expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { memberId } from "../../model/job/job-array.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { apply } from "../apply.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { runToEnd } from "../testing/run-to-end.fixture.ts";
import { CHAIN_TASKS_MAX } from "./chain-limit.ts";

const HERE: Partial<JobSpec> = {
  copiedFrom: "/data/project",
  code: { id: "a".repeat(64), bytes: 1, nodes: ["n1"] },
  mergesInputs: true,
};

/** A job after an array that has ended, and whose first `writers` tasks have left files. */
function placeAfterArray(tasks: number, writers: number) {
  const cluster = new TestCluster();
  cluster.register("n1");
  const array = cluster.submitArray(tasks, null, HERE);
  const merge = cluster.submit({ ...HERE, after: [{ rule: "after", job: array }] });
  runToEnd(cluster, memberId(array, 0));
  // The checks of `TestCluster` take linear time for each command, so the other tasks are copies of the first.
  const { state } = cluster;
  const { state: ended, history, attempts } = cluster.job(memberId(array, 0));
  const onlyLogs = history.map((past) => ({ ...past, onlyLogs: true as const }));
  for (let index = 1; index < tasks - 1; index++) {
    const task = cluster.job(memberId(array, index));
    state.putJob({ ...task, state: ended, attempts, history: index < writers ? history : onlyLogs });
  }
  const last: JobId = memberId(array, tasks - 1);
  apply(state, { kind: "cancelJob", at: cluster.now, requestId: "cancel", job: last, by: "alice" }, 100);
  apply(state, cluster.plan(merge, "n1"), 101);
  return cluster.job(merge);
}

it.each([
  [2_000, 1_999],
  [CHAIN_TASKS_MAX + 2, 3],
])("a job starts after an array of %i tasks, of which %i have left files", (tasks, writers) => {
  expect(placeAfterArray(tasks, writers).state).toMatchObject({
    kind: "starting",
    attempt: { inputs: [{ parts: { length: writers } }] },
  });
});

it("a job fails at its start if too many tasks have left files, and names --order-only", () => {
  const { id, state } = placeAfterArray(CHAIN_TASKS_MAX + 2, CHAIN_TASKS_MAX + 1);
  expect(state).toMatchObject({
    kind: "failed",
    reason: expect.stringContaining(`job rerun ${id} --order-only`),
  });
});

it.each([
  [1_000, undefined],
  [1_001, true],
])("whether the nodes of an array of %i tasks list their results: %s", (tasks, listsResults) => {
  const cluster = new TestCluster();
  cluster.register("n1");
  const task = memberId(cluster.submitArray(tasks, null, HERE), 0);
  cluster.place(task, "n1");
  expect(cluster.attempt(task).listsResults).toBe(listsResults);
});

it.each([
  [2_500, 2_000, "afterok", true],
  [2_500, 2_001, "afterok", false],
  [2_500, 2_500, "aftercorr", true],
  [1_000, 5_001, "afterok", true],
] as const)(
  "whether an array of %i tasks may have %i after it, by %s: %s",
  (tasks, readers, rule, mayRun) => {
    const cluster = new TestCluster();
    const after = [{ rule, job: cluster.submitArray(tasks, null, HERE) }];
    const submit = (more = {}) => cluster.submitArray(readers, null, { ...HERE, after, ...more });
    if (mayRun) expect(submit()).toBeGreaterThan(tasks);
    else expect(submit).toThrow("--order-only");
    expect(submit({ orderOnly: true })).toBeGreaterThan(tasks);
  },
);
