import { expect, it } from "vitest";
import { EXPORT_KIND } from "../../../model/job/export.ts";
import { caller, contextOf, jobRequest, machine, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import type { ApiContext } from "../api-context.ts";
import { submitJob } from "./submit-calls.ts";

/** The mesh's only node does not answer. */
async function submit(properties: string) {
  const store = await storeOfMesh();
  const facts = { ...machine("one"), volumes: [{ kind: EXPORT_KIND }] };
  await propose(store, { kind: "registerNode", at: NOW, facts });
  const peers = { connection: () => undefined } as unknown as ApiContext["peers"];
  const request = jobRequest("request-job", `{command: ls, checkpoint: out, ${properties}}`);
  return submitJob({ ...contextOf(store), peers }, request, caller("ann"));
}

it.each([
  ["gs://b/$RUN", /\$RUN stays as written/],
  ["gs://b/a-${GPUMESH_JOB_ID}", /JOB_ID} stays as written/],
  ["s3://b", /no key was given/],
  ["azblob://account/$root/a", /^(?!.*(?:as written|no key))/],
])("an export to %s and a resume from there are told %s", async (url, advice) => {
  expect((await submit(`export: "${url}"`)).warning).toMatch(advice);
  await expect(submit(`resumeFrom: "${url}"`)).rejects.toThrow(advice);
});
