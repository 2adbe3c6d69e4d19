import { expect, it } from "vitest";
import { selectCopiesForDeletion } from "./copy-retention.ts";

const JOBS = [1, 2];
const COPIES = {
  results: JOBS.map((job) => ({ job, path: `results/${job}` })),
  logsInResults: JOBS.map((job) => ({ job, name: `results/${job}/logs`, outputBytes: 10 })),
  shippedLogs: JOBS.map((job) => ({ job, name: `logs/${job}`, outputBytes: 10 })),
};
const POLICY = { outputMs: 30, outputShare: 0.1, filesMs: 90 };

/** `ages` are those of jobs 1 and 2. */
function deleted({ removed = [] as number[], ages = [] as number[], diskBytes = 1_000, policy = POLICY }) {
  const verdicts = { removed, ages: new Map(ages.map((age, index) => [index + 1, age])) };
  return selectCopiesForDeletion(COPIES, verdicts, policy, diskBytes);
}

it("keeps the copies of jobs without a verdict under any policy", () => {
  expect(deleted({ policy: { outputMs: 0, outputShare: 0, filesMs: 0 } })).toEqual([]);
});

it("deletes all copies of a removed job", () => {
  expect(deleted({ removed: [2] })).toEqual(["logs/2", "results/2"]);
});

it("deletes logs and results each after their own time", () => {
  expect(deleted({ ages: [30] })).toEqual([]);
  expect(deleted({ ages: [90] })).toEqual(["logs/1", "results/1/logs"]);
  expect(deleted({ ages: [91] })).toEqual(["logs/1", "results/1/logs", "results/1"]);
});

it("deletes the oldest logs, and no results, when both kinds of logs together exceed their share", () => {
  expect(deleted({ ages: [2, 1], diskBytes: 200 })).toEqual(["logs/1", "results/1/logs"]);
});

it("does not count the logs of a job without a verdict against that share", () => {
  expect(deleted({ ages: [2], diskBytes: 200 })).toEqual([]);
});
