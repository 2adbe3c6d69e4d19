import { beforeEach, expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { memberId } from "../../model/job/job-array.ts";
import { recordsOf, restoreState } from "../records.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { dueResults } from "../artifacts/plan.fixture.ts";
import { neededInputs } from "./results.ts";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  for (const name of ["n1", "n2", "n3"]) cluster.register(name);
});

function succeed(job: JobId, node: string): JobId {
  cluster.run(job, node);
  cluster.exit(job, node);
  cluster.stop(job, node);
  return job;
}

/** Makes the copies that are due, and returns the nodes that got them. */
function copy(): readonly string[] {
  return dueResults(cluster).flatMap(({ part, targets }) => {
    const holders = targets.slice(0, 1);
    cluster.must({ kind: "noteResultCopy", at: cluster.now, part: { ...part, holders } });
    return holders;
  });
}

const remove = (job: JobId) =>
  cluster.apply({
    kind: "removeJobs",
    at: cluster.now,
    requestId: `remove-${cluster.log.length}`,
    jobs: [job],
    by: "bob",
  });

it("copies results once a dependent job appears, and replaces a lost copy", () => {
  const train = succeed(cluster.submit(), "n2");
  expect(copy()).toEqual([]);
  const evaluate = cluster.submit({ inputsFrom: [train] });
  expect([copy(), copy()]).toEqual([["n3"], []]);
  cluster.expire("n2");
  expect([copy(), copy()]).toEqual([["n1"], []]);
  cluster.place(evaluate, "n1");
  expect(cluster.attempt(evaluate).inputs).toMatchObject([
    { parts: [{ node: "n2", holders: ["n2", "n3", "n1"] }] },
  ]);

  const restored = restoreState(recordsOf(cluster.state), cluster.state.version);
  expect(restored.files.copied).toEqual(cluster.state.files.copied);
  expect(neededInputs(restored)).toEqual(new Map([[train, evaluate]]));
});

it.each(["job", "array"])("refuses to remove the inputs of a queued %s", (kind) => {
  const train = succeed(cluster.submit(), "n1");
  const spec = { inputsFrom: [train] };
  const reader = kind === "job" ? cluster.submit(spec) : cluster.submitArray(2, null, spec);
  copy();
  expect(remove(train)).toHaveProperty(
    "reason",
    expect.stringContaining(`job ${reader} takes its inputs from job ${train}`),
  );
  cluster.cancel(reader);
  expect(remove(train)).toEqual({ kind: "applied" });
  expect(cluster.state.files.copied.size).toBe(0);
});

it("gives an attempt the results of all tasks of an array, or of none", () => {
  const array = cluster.submitArray(2);
  const tasks = [0, 1].map((index) => succeed(memberId(array, index), "n1"));
  const whole = cluster.submit({ inputsFrom: [array] });
  cluster.place(whole, "n2");
  expect(cluster.attempt(whole).inputs?.[0]?.parts.map(({ job }) => job)).toEqual(tasks);
  expect(remove(memberId(array, 1)).kind).toBe("refused");

  cluster.cancel(whole);
  cluster.stop(whole, "n2");
  remove(memberId(array, 1));
  const late = cluster.submit({ inputsFrom: [array] });
  cluster.place(late, "n2");
  expect(cluster.attempt(late).inputs).toEqual([{ job: array, parts: [] }]);
});
