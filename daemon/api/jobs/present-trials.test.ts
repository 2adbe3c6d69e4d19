import { expect, it } from "vitest";
import { describeMissingMetric } from "./present-trials.ts";

it("a trial with components says which of them must print the metric", () => {
  const spec = { trial: { metric: { name: "val" } }, component: { name: "train" } };
  const job = { id: 27, spec, state: { kind: "succeeded" }, reading: {} };
  expect(describeMissingMetric(job as Parameters<typeof describeMissingMetric>[0])).toMatch(
    /Only component train is read.*list the one that prints val first/,
  );
});
