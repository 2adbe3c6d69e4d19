import { randomUUID } from "node:crypto";
import { status } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { caller, contextOf, JOB_FILE, jobRequest, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { cancelJob } from "../jobs/job-calls.ts";
import { submitJob } from "../jobs/submit-calls.ts";
import { setDataSet } from "./data-calls.ts";

/** Root has the queued jobs 1, named `train`, and 2, which has a checkpoint directory. Ann has a role for another workspace. */
async function startMesh() {
  const store = await storeOfMesh();
  const context = contextOf(store);
  const token = { id: "ann", secretHash: "hash", expiresAt: NOW + 1 };
  await propose(store, {
    kind: "setPerson",
    requestId: randomUUID(),
    at: NOW,
    by: "root",
    name: "ann",
    workspace: "a",
    token,
  });
  const submit = (more: string, user = "root") =>
    submitJob(context, jobRequest(randomUUID(), JOB_FILE + more), caller(user, store));
  await submit("");
  await submit("checkpoint: out");
  const read = (from: string, more = "", user?: string) =>
    submit(`data: [{ name: m, from: "${from}" }]\n${more}`, user);
  return { store, context, read };
}

it.each([
  ["job://1/out", "", "takes no checkpoints of it; wait for its end: gpumesh job wait 1"],
  ["job://train/out", "", "gpumesh job wait 2 --checkpoint"],
  ["job://2@save1/out", "", "job 2 has no save 1"],
  ["job://2/out", "after: [2]", "--inputs-from 2"],
  ["job://1-2/out", "", "names several jobs"],
  ["job://2/../out", "", "give job://JOB[@saveN]/FOLDER"],
  ["job://3/out", "", "there is no job 3"],
])("refuses %s %s with the next step", async (from, more, message) => {
  const { read } = await startMesh();
  await expect(read(from, more)).rejects.toThrow(message);
});

it("refuses a job that has ended without running", async () => {
  const { context, store, read } = await startMesh();
  await cancelJob(context, { jobId: 1, requestId: randomUUID(), now: false }, caller("root", store));
  await expect(read("job://1/out")).rejects.toThrow("gpumesh job rerun 1");
});

it("gives no files of another workspace, to a job or to a data set", async () => {
  const { context, store, read } = await startMesh();
  const denied = { code: status.PERMISSION_DENIED };
  await expect(read("job://2/out", "", "ann")).rejects.toMatchObject(denied);
  const request = {
    requestId: randomUUID(),
    name: "m",
    from: "job://2/out",
    content: null,
    files: 0,
    tree: false,
  };
  await expect(setDataSet(context, request, caller("ann", store))).rejects.toMatchObject(denied);
});
