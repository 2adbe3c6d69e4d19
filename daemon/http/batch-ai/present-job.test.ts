import { expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { caller, contextOf, jobRequest, NOW, storeOfMesh } from "../../api/api.fixture.ts";
import { submitJob } from "../../api/jobs/submit-calls.ts";
import { otherJobs } from "./other-jobs.ts";
import { presentJob } from "./present-job.ts";

it("shows other users no long value of a variable, also not in a job's name", async () => {
  const store = await storeOfMesh();
  const [context, ann] = [contextOf(store), caller("ann")];
  const rita: Principal = { ...caller("rita"), role: "reader" };
  const properties = {
    customToolkitSettings: { commandLine: "HF_TOKEN=hf_madeup1 sh train.sh" },
    environmentVariables: [
      { name: "URI", value: "madeup2-long" },
      { name: "MODE", value: "fast" },
    ],
  };
  const file = JSON.stringify({ name: "HF_TOKEN-hf_madeup1", slots: 1, ...properties });
  await submitJob(context, jobRequest("request-1", file), ann);
  const experimentId = "/workspaces/w/experiments/e";
  const [id, body] = [`${experimentId}/jobs/j`, JSON.stringify({ properties })];
  const resource = { id, key: id, uid: "request-1", body, madeAt: NOW, changedAt: NOW, job: jobId(1) };

  expect(presentJob({ context, store, holder: ann }, resource)).toMatchObject({ properties });
  expect(presentJob({ context, store, holder: rita }, resource)).toMatchObject({
    properties: {
      customToolkitSettings: { commandLine: "HF_TOKEN=******** sh train.sh" },
      environmentVariables: [{ value: "********" }, { value: "fast" }],
    },
  });
  const { workspace, experiment } = store.view().job(jobId(1))!.spec;
  const others = otherJobs(
    store.view(),
    { params: { workspace, experiment }, holder: rita },
    experimentId,
    0,
  );
  expect(others.toArray()).toMatchObject([{ id: `${experimentId}/jobs/sh-1` }]);
});
