import { beforeEach, expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { caller, contextOf, JOB_FILE, jobRequest, NOW, storeOfMesh } from "../api.fixture.ts";
import { listSecrets, setSecret } from "./secret-calls.ts";
import { submitJob } from "../jobs/submit-calls.ts";

let store: MemoryStore;
beforeEach(async () => {
  store = await storeOfMesh();
});

it("stores secrets that jobs refer to, and never shows their values", async () => {
  const context = contextOf(store);
  const jobFile = `${JOB_FILE}secrets: {KEY: {secret: team-key}}\n`;
  const early = await submitJob(context, jobRequest("request-1", jobFile), caller("ann"));
  expect(early.faults).toMatchObject([{ path: "secrets.KEY", found: "no secret team-key" }]);

  await setSecret(
    context,
    { requestId: "secret-set", name: "team-key", value: "hunter2", workspace: "" },
    caller("ann"),
  );
  expect(await listSecrets(context, {}, caller("ann"))).toEqual({
    secrets: [{ name: "team-key", kind: "shared", workspace: "", setBy: "ann", setAtMs: NOW }],
  });
  await submitJob(context, jobRequest("request-2", jobFile), caller("ann"));
  expect(store.view().liveJob(jobId(1))?.spec.secrets).toEqual([{ name: "KEY", kept: "team-key" }]);
  expect(JSON.stringify(store.view().mesh)).not.toContain("hunter2");

  await setSecret(context, { requestId: "secret-remove", name: "team-key", workspace: "" }, caller("ann"));
  expect(await listSecrets(context, {}, caller("ann"))).toEqual({ secrets: [] });
});

it("refuses a name or value that no job could use", async () => {
  const context = contextOf(store);
  const refused = (name: string, value: string) =>
    expect(setSecret(context, { requestId: "secret-set", name, value, workspace: "" }, caller("ann")))
      .rejects;
  await refused("a b", "hunter2").toThrow("give a secret name of 1 to 127 letters");
  await refused("a", "hunter2\0").toThrow("give a value of at most 32768 characters, without NUL");
});
