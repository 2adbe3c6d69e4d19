import { expect, it } from "vitest";
import type { State } from "../../../state/state.ts";
import { caller, contextOf, JOB_FILE, jobRequest, storeOfMesh } from "../api.fixture.ts";
import { submitJob } from "./submit-calls.ts";

it("takes a tar file as a data folder, but not during a rolling upgrade", async () => {
  const store = await storeOfMesh();
  const content = { id: "1".repeat(64), bytes: 1, nodes: ["one"] };
  const file = `${JOB_FILE}data: [{name: images, path: images, upload: true}]`;
  const submit = (requestId: string) =>
    submitJob(
      contextOf(store),
      { ...jobRequest(requestId, file), uploadedData: { folders: [{ path: "images", content }] } },
      caller("ann"),
    );
  expect(await submit("request-1")).toMatchObject({ jobId: 1, faults: [] });
  const state = store.view() as State;
  if (state.mesh) state.setMesh({ ...state.mesh, format: 9 });
  await expect(submit("request-2")).rejects.toThrow("mesh upgrade");
});
