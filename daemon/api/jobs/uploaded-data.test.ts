import { expect, it } from "vitest";
import { caller, contextOf, JOB_FILE, jobRequest, storeOfMesh } from "../api.fixture.ts";
import { submitJob } from "./submit-calls.ts";

it("takes a tar file as a data folder", async () => {
  const store = await storeOfMesh();
  const content = { id: "1".repeat(64), bytes: 1, nodes: ["one"] };
  const file = `${JOB_FILE}data: [{name: images, path: images, upload: true}]`;
  const request = {
    ...jobRequest("request-1", file),
    uploadedData: { folders: [{ path: "images", content }] },
  };
  expect(await submitJob(contextOf(store), request, caller("ann"))).toMatchObject({ jobId: 1, faults: [] });
});
