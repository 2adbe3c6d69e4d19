import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  NOW,
  propose,
  storeOfMesh,
  uploadHolders,
} from "../api.fixture.ts";
import { submitJob } from "../jobs/submit-calls.ts";
import { listDataSets, setDataSet } from "./data-calls.ts";

/** Ann has a role for workspace a, Bob for b, and root for the whole mesh. All data sets are named `train`. */
async function startMesh() {
  const store = await storeOfMesh();
  const context = contextOf(store, { peers: uploadHolders });
  const next = () => ({ requestId: randomUUID(), at: NOW, by: "root" });
  for (const name of ["ann", "bob"]) {
    const token = { id: name, secretHash: "hash", expiresAt: NOW + 1 };
    await propose(store, { kind: "setPerson", ...next(), name, workspace: name.charAt(0), token });
  }
  return {
    isolate: (userIsolation: boolean) =>
      propose(store, {
        kind: "configureMesh",
        ...next(),
        voterReplaceAfterMs: null,
        votersMax: null,
        userIsolation,
      }),
    set(user: string, version: number | null, workspace = "") {
      const content =
        version === null ? null : { id: String(version).repeat(64), bytes: version, nodes: ["one"] };
      return setDataSet(
        context,
        { ...next(), name: "train", content, files: 1, tree: false, workspace },
        caller(user, store),
      );
    },
    list: async (user: string) => (await listDataSets(context, {}, caller(user, store))).dataSets,
    /** Submits a job, and returns the version that it reads. */
    async read(user: string) {
      const reply = await submitJob(
        context,
        jobRequest(randomUUID(), `${JOB_FILE}data: [{ name: train }]`),
        caller(user, store),
      );
      return store.view().job(jobId(Number(reply.jobId)))?.spec.data?.[0]?.content?.bytes;
    },
  };
}

it("a data set from before user isolation stays shared, and another workspace can only shadow it", async () => {
  const mesh = await startMesh();
  await mesh.isolate(false);
  await mesh.set("ann", 1);
  await mesh.isolate(true);
  expect(await mesh.list("bob")).toMatchObject([{ name: "train", putBy: "" }]);
  await expect(mesh.set("bob", null)).rejects.toThrow("is shared by all workspaces");
  await mesh.set("bob", 2);
  expect([await mesh.read("ann"), await mesh.read("bob")]).toEqual([1, 2]);
  await expect(mesh.set("ann", null)).rejects.toThrow("job 1 reads it and has not ended");
  await expect(mesh.set("bob", null)).rejects.toThrow("job 2 reads it and has not ended");
});

it("only a role for the whole mesh names another workspace, with or without user isolation", async () => {
  const mesh = await startMesh();
  await mesh.set("root", 1, "a");
  for (const isolated of [true, false]) {
    await mesh.isolate(isolated);
    for (const version of [2, null])
      await expect(mesh.set("bob", version, "a")).rejects.toThrow("belongs to");
    expect([await mesh.list("bob"), await mesh.read("bob")]).toEqual([[], undefined]);
  }
  await expect(mesh.set("root", null)).rejects.toThrow("gpumesh data remove train --workspace a");
  await mesh.set("ann", null);
  expect(await mesh.list("root")).toEqual([]);
});
