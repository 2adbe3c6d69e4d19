import { expect, it } from "vitest";
import { jobId } from "../../../scheduler/model/ids.ts";
import { unseal } from "../../security/sealing.ts";
import { authorityKeyOf } from "../api-context.ts";
import { caller, contextOf, JOB_FILE, jobRequest, storeOfMesh } from "../api.fixture.ts";
import { resubmitJob } from "./resubmit-job.ts";
import { submitJob } from "./submit-calls.ts";

it("queues a job again once for a request, with its secrets only for its own user", async () => {
  const store = await storeOfMesh();
  const context = contextOf(store);
  const request = jobRequest("request-1", `${JOB_FILE}secrets: {KEY: {secret: mine}}\n`);
  await submitJob(context, { ...request, secrets: { mine: "hunter2" } }, caller("ann"));
  const again = { requestId: "request-2", jobId: 1 };
  await expect(resubmitJob(context, again, caller("bob"))).rejects.toThrow("job 1 has secrets of ann");
  for (let call = 0; call < 2; call++)
    expect(await resubmitJob(context, again, caller("ann"))).toEqual({ jobId: 2, faults: [] });
  const [secret] = store.view().jobs.get(jobId(2))?.spec.secrets ?? [];
  const sealed = secret !== undefined && "sealed" in secret ? secret.sealed : "";
  expect(unseal(authorityKeyOf(store), { owner: "request-2", name: "KEY" }, sealed)).toBe("hunter2");
});

it("refuses an array and its members", async () => {
  const context = contextOf(await storeOfMesh());
  await submitJob(context, { ...jobRequest("request-1", JOB_FILE), array: "0-3" }, caller("ann"));
  for (const id of [1, 2])
    await expect(resubmitJob(context, { requestId: "request-2", jobId: id }, caller("ann"))).rejects.toThrow(
      id === 1 ? "gpumesh job rerun 1 --failed" : "job 2 belongs to an array or a sweep",
    );
});
