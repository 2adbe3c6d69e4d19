import { expect, it } from "vitest";
import { jobId } from "../model/ids.ts";
import { indexSet } from "../model/index-set.ts";
import { memberId } from "../model/job/job-array.ts";
import { requeueOf } from "../model/job/job-change.ts";
import { TestCluster, testExit, testSpec } from "./testing/cluster.fixture.ts";

/** 25 items in three tasks, of which two items may fail. */
function startMap() {
  const cluster = new TestCluster();
  for (const name of ["a", "b"]) cluster.register(name);
  const content = { id: "0".repeat(64), bytes: 1, nodes: ["a"] };
  const spec = testSpec({ items: { content, count: 25, batch: 10, maxFailures: 2, prefix: "" } });
  const array = { indexes: indexSet([0, 1, 2]), atOnce: null, maxFailures: 2 };
  cluster.must({ kind: "submitJob", at: cluster.now, requestId: "map", submittedBy: "alice", spec, array });
  const exit = (index: number, node: string, failedItems: number, code = 0) => {
    const task = memberId(jobId(1), index);
    cluster.run(task, node);
    cluster.must(cluster.report(task, node, { kind: "exited", exits: [{ ...testExit(code), failedItems }] }));
    return task;
  };
  return { cluster, exit, map: () => cluster.state.array(jobId(1)) };
}

it("a task whose node is lost before its outputs are replicated runs again, and counts once", () => {
  const { cluster, exit, map } = startMap();
  const task = exit(2, "a", 1);
  cluster.lose("a");
  expect([cluster.job(task).state.kind, map()?.tally]).toEqual(["queued", undefined]);
  cluster.stop(exit(2, "b", 1));
  expect(cluster.job(task)).toMatchObject({ state: { kind: "succeeded" }, failedItems: 1 });
  expect(map()?.tally).toMatchObject({ done: 4, failed: 1 });
});

it("the failed items of tasks that succeed count against maxFailures", () => {
  const { cluster, exit, map } = startMap();
  cluster.stop(exit(0, "a", 2));
  expect(map()?.cancelled).toBeNull();
  cluster.stop(exit(1, "a", 1));
  expect(map()?.cancelled?.reason).toContain("maxFailures (2) exceeded");
  expect(map()?.tally).toMatchObject({ done: 17, failed: 3 });
});

it("no item of a failed task is done", () => {
  const { cluster, exit, map } = startMap();
  cluster.stop(exit(0, "a", 1, 137));
  expect(map()?.tally).toMatchObject({ done: 0, failed: 1 });
});

it.each([0, 137])("a task that is requeued after exit code %i counts only its new run", (code) => {
  const { cluster, exit, map } = startMap();
  const job = exit(0, "a", 2, code);
  cluster.stop(job);
  const change = requeueOf(cluster.job(job), false);
  cluster.must({ kind: "changeJob", at: cluster.now, requestId: "again", job, change, by: "alice" });
  expect([map()?.tally, cluster.job(job).failedItems]).toMatchObject([{ done: 0, failed: 0 }, undefined]);
  cluster.stop(exit(0, "a", 1));
  expect(map()).toMatchObject({ cancelled: null, tally: { done: 9, failed: 1 } });
});
