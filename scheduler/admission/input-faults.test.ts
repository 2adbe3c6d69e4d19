import { expect, it } from "vitest";
import { runningJob } from "../../state/testing/checkpoint.fixture.ts";
import { inputFaults } from "./input-faults.ts";

it("refuses inputs from a colleague's job with secrets only while a node may not look for them", () => {
  const { cluster, job: id } = runningJob();
  const { spec, submittedBy } = cluster.job(id);
  const sample = { ...spec, workingDirectory: null, environment: [{ name: "HF_TOKEN", value: "made-up" }] };
  const count = (user: string, mayGoUnscreened: boolean): number =>
    inputFaults(cluster.state, [{ id, sample, mayGoUnscreened }], user).length;
  expect([count("other", true), count("other", false), count(submittedBy, true)]).toEqual([1, 0, 0]);
});
