import { expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import { describeDeletedUploads } from "./deleted-uploads.ts";

const RERUN = { job: jobId(1), first: jobId(1) };
const spec = { resumes: { ...RERUN, hasNewCode: true } } as const;
const attempt = { format: 11, from: { attempt: 0 } };

it.each([
  [["raw/a"], /deleted the uploaded file raw\/a, .*touch/],
  [["raw/a b", "raw/c"], /deleted 2 uploaded files, such as 'raw\/a b', .*touch/],
])("a resume names its deletions of %j, and the way back", (paths, text) => {
  expect(describeDeletedUploads({ spec, attempt }, paths)).toMatch(text);
});

it.each([
  ["has deleted nothing", { spec, attempt }, []],
  ["restarts from its own checkpoint", { spec, attempt: { ...attempt, from: { attempt: 1 } } }, ["a"]],
  ["has the earlier job's upload", { spec: { resumes: RERUN }, attempt }, ["a"]],
])("a job that %s has no warning", (_, entry, paths) => {
  expect(describeDeletedUploads(entry, paths)).toBeNull();
});
