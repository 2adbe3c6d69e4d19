import { expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { memberId } from "../../model/job/job-array.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { describeDoomed } from "./doomed-jobs.ts";

function cluster(): TestCluster {
  const on = new TestCluster();
  on.register("n1");
  return on;
}

const afterOk = (...jobs: JobId[]) => ({ after: jobs.map((job) => ({ rule: "afterok", job }) as const) });

/** The advised commands after a cancel, and after a replacement. */
const advise = (on: TestCluster, id: JobId) =>
  [false, true].map((isReplaced) => describeDoomed(on.state, id, isReplaced)?.split("gpumesh job ")[1]);

it("advises a rerun that changes only the dependency on the cancelled job", () => {
  const on = cluster();
  const [train, data] = [on.submit(), on.submit()];
  on.submit(afterOk(train));
  on.submit(afterOk(data, train));
  expect(advise(on, train)).toEqual([
    "rerun 3 --set after=null",
    `rerun 3 --set 'after=["afterok:NEW_JOB"]'`,
  ]);
  expect(advise(on, data)).toEqual([
    `rerun 4 --set 'after=["afterok:1"]'`,
    `rerun 4 --set 'after=["afterok:NEW_JOB","afterok:1"]'`,
  ]);
});

it("advises no rerun without a job's inputs", () => {
  const on = cluster();
  const train = on.submit();
  on.submit({ ...afterOk(train), inputsFrom: [train] });
  expect(advise(on, train)).toEqual([undefined, `rerun 2 --set 'inputsFrom=["NEW_JOB"]'`]);
});

it("names the array or the task that waits with aftercorr", () => {
  const on = cluster();
  const job = on.submitArray(2);
  on.submitArray(2, null, { after: [{ rule: "aftercorr", job }], inputsFrom: [job] });
  const settings = `--set 'after=["aftercorr:NEW_JOB"]' --set 'inputsFrom=["NEW_JOB"]'`;
  expect(describeDoomed(on.state, job, false)).toMatch(/^job 4 needs/);
  expect(advise(on, job)[1]).toBe(`rerun 4 ${settings}`);
  expect(advise(on, memberId(job, 1))[1]).toBe(`rerun 4_1 ${settings}`);
});

it("lets a new task stand for the old one, but not for its whole array", () => {
  const on = cluster();
  const array = on.submitArray(2);
  on.submit(afterOk(memberId(array, 1)));
  expect(advise(on, array)[1]).toBe(`rerun 4 --set 'after=["afterok:NEW_JOB_1"]'`);
  on.submit(afterOk(array));
  expect(describeDoomed(on.state, memberId(array, 0), true)).toBe(
    "job 5 needs its success, and will be cancelled too",
  );
});

it("does not promise that a job can do without the cancelled one's files, which it may read in place", () => {
  const on = cluster();
  const train = on.submit();
  on.submit(afterOk(train));
  expect(describeDoomed(on.state, train, false)).toContain("if it needs no files of job 1: gpumesh");
});

it("names a whole chain, but no job that the caller may not see", () => {
  const on = cluster();
  const first = on.submit();
  on.submit(afterOk(on.submit(afterOk(first))));
  expect(describeDoomed(on.state, first, false)).toMatch(/^jobs 2, 3 need/);
  expect(describeDoomed(on.state, first, false, () => false)).toMatch(/^\D+ other workspaces \D+$/);
});
