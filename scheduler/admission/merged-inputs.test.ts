import { expect, it } from "vitest";
import { jobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import { withMergedInputs } from "./merged-inputs.ts";

const COPY = { copiedFrom: "/project" };

it.each<[string, number, Partial<JobSpec>, true | undefined]>([
  ["a job on a copy", 11, COPY, true],
  ["a job with inputs", 11, { inputsFrom: [jobId(1)] }, true],
  ["the rerun of such a job", 11, { ...COPY, rerunOf: jobId(1), mergesInputs: true }, true],
  ["the rerun of an older job", 11, { ...COPY, rerunOf: jobId(1) }, undefined],
  ["a job during an upgrade", 10, COPY, undefined],
  ["a job in place", 11, {}, undefined],
])("decides whether %s merges its inputs", (_, format, spec, expected) => {
  const view = { mesh: { format } } as StateView;
  expect(withMergedInputs(view, spec as JobSpec).mergesInputs).toBe(expected);
});
