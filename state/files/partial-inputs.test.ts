import { beforeEach, expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import { memberId } from "../../model/job/job-array.ts";
import type { Dependency, JobSpec } from "../../model/job/job.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { runToEnd } from "../testing/run-to-end.fixture.ts";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  cluster.register("n1");
});

const HERE = { copiedFrom: "/data/project", code: { id: "a".repeat(64), bytes: 1, nodes: ["n1"] } };
const after = (job: JobId, rule: Dependency["rule"] = "afterok") => ({ after: [{ rule, job }] });

function runArray(spec: Partial<JobSpec> = {}): JobId {
  const array = cluster.submitArray(2, null, { ...HERE, ...spec });
  for (const index of [0, 1]) runToEnd(cluster, memberId(array, index));
  return array;
}

function locate(spec: Partial<JobSpec>) {
  const job = cluster.submit({ ...HERE, ...spec });
  cluster.run(job, "n1");
  return cluster.attempt(job).inputs ?? [];
}

it("tells which arrays of a chain have got only their counterparts", () => {
  const second = runArray(after(runArray(), "aftercorr"));
  const fourth = runArray(after(runArray(after(second, "aftercorr"))));
  const inputs = locate({ ...after(fourth), mergesInputs: true });
  expect(inputs.map(({ gotByTask }) => gotByTask)).toEqual([
    undefined,
    indexSet([0]),
    indexSet([0, 1]),
    undefined,
  ]);
  expect(inputs[0]).toMatchObject({ numbersTables: true, parts: [{ index: 0 }, { index: 1 }] });
});

it("tells which tasks a job has not waited for", () => {
  const array = runArray();
  const job = cluster.submit({ ...HERE, ...after(memberId(array, 1)) });
  runToEnd(cluster, job);
  const inputs = locate({ after: [...after(array).after, ...after(job).after], mergesInputs: true });
  expect(inputs.map(({ missedTasks }) => missedTasks)).toEqual([undefined, indexSet([memberId(array, 0)])]);
});

it.each([true, undefined] as const)("the later write wins only with mergesInputs: %s", (mergesInputs) => {
  const edited = { ...after(runArray()), code: { ...HERE.code, id: "b".repeat(64) } };
  const submittedAt = cluster.now;
  const [input] = locate({ ...edited, ...(mergesInputs && { mergesInputs }) });
  expect([input?.numbersTables, input?.editedUntil]).toEqual([mergesInputs, mergesInputs && submittedAt]);
});
