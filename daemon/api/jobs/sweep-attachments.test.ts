import { expect, it } from "vitest";
import { RETENTION_MS } from "../../../model/job/retention.ts";
import { keepsContent } from "../../../state/artifacts/plan.fixture.ts";
import { ownerOfJob, unsealInMesh } from "../../security/sealing.ts";
import { caller, contextOf, machine, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { createSweep, resubmitSweep, stopSweep } from "./sweep-calls.ts";

const code = { id: "1".repeat(64), bytes: 1, nodes: ["one"] };
const sweepFile =
  "{name: s, parameters: {X: {values: [1]}}, job: {customToolkitSettings: {commandLine: ls}}}";

async function storeWithSweep(file = sweepFile) {
  const store = await storeOfMesh();
  await createSweep(
    contextOf(store),
    { requestId: "request-1", secrets: {}, sweepFile: file, code },
    caller("ann"),
  );
  return store;
}

it("takes the names of run's options", async () => {
  const file = sweepFile.replace("job: {", "job: {retries: 1, ");
  expect((await storeWithSweep(file)).view().sweeps.size).toBe(1);
});

it("keeps the code while trials are left, and continues no sweep without it", async () => {
  const store = await storeWithSweep();
  const isKept = (): boolean => keepsContent(store.view(), "one", code.id, NOW + 2 * RETENTION_MS);
  expect(isKept()).toBe(true);
  await stopSweep(contextOf(store), { requestId: "request-2", sweepId: 1 }, caller("ann"));
  expect(isKept()).toBe(false);
  await expect(
    resubmitSweep(contextOf(store), { requestId: "request-3", sweepId: 1 }, caller("ann")),
  ).rejects.toThrow("the uploaded files of sweep 1 have expired");
});

it("gives each of two users who create a sweep from one file their own secret", async () => {
  const store = await storeOfMesh({ certificatePem: "", privateKeyPem: "the key" });
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  const request = {
    requestId: "request-1",
    sweepFile: sweepFile.replace("job: {", "job: {secrets: {KEY}, "),
  };
  for (const user of ["ann", "bob"])
    await createSweep(contextOf(store), { ...request, secrets: { KEY: `of ${user}` } }, caller(user));

  const { mesh, sweeps } = store.view();
  const values = [...sweeps.values()].flatMap(({ requestId, secrets = [] }) =>
    secrets.map(({ name, sealed }) => unsealInMesh(mesh, { owner: ownerOfJob(requestId), name }, sealed)),
  );
  expect(values).toEqual(["of ann", "of bob"]);
});
