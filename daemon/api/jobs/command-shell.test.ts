import { expect, it } from "vitest";
import { jobId, nodeId } from "../../../model/ids.ts";
import { separateComponents } from "../../../model/job/component-specs.ts";
import { toJobFile } from "../../../model/job/to-job-file.ts";
import { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { caller, contextOf, jobRequest, machine, MESH_ID, NOW, propose } from "../api.fixture.ts";
import { rerunJob } from "./resubmit-job.ts";
import { submitJob } from "./submit-calls.ts";

async function startMesh(format: number) {
  const store = new MemoryStore();
  const authority = { certificatePem: "", privateKeyPem: "" };
  await propose(store, {
    kind: "initialiseMesh",
    at: NOW,
    meshId: MESH_ID,
    authority,
    founder: nodeId("one"),
    format,
  });
  const upgrade = (to: number) =>
    propose(store, { kind: "registerNode", at: NOW, facts: { ...machine("one"), format: to } });
  await upgrade(format);
  const [context, ann] = [contextOf(store), caller("ann", store)];
  const specOf = (reply: Awaited<ReturnType<typeof submitJob>>) => {
    expect(reply.faults).toEqual([]);
    return store.view().liveJob(jobId(Number(reply.jobId)))!.spec;
  };
  const same = { failed: false, resume: false, resumeArgs: "", env: [] };
  return {
    upgrade,
    submit: async (file: string) =>
      specOf(await submitJob(context, jobRequest(crypto.randomUUID(), file), ann)),
    rerun: async (id: number, ...set: string[]) =>
      specOf(await rerunJob(context, { ...same, requestId: crypto.randomUUID(), jobId: id, set }, ann)),
  };
}

it("gives a job bash only once all nodes are upgraded, and lets its reruns keep their shell", async () => {
  const mesh = await startMesh(10);
  expect(await mesh.submit("command: a")).not.toHaveProperty("commandShell");
  expect(await mesh.submit("{command: a, detectBash: false}")).not.toHaveProperty("commandShell");
  await mesh.upgrade(11);
  expect(await mesh.submit("command: a")).toMatchObject({ commandShell: "bash" });
  expect(await mesh.rerun(3, "command=b; c")).toMatchObject({ commandShell: "bash" });
  expect(await mesh.rerun(1, "command=b; c")).not.toHaveProperty("commandShell");
  expect(await mesh.rerun(1, "detectBash=true")).toMatchObject({ commandShell: "bash" });
});

it("keeps /bin/sh for detectBash: false, also in a printed job and for one component", async () => {
  const mesh = await startMesh(11);
  expect(toJobFile(await mesh.submit("{command: a, detectBash: false}"))).toMatchObject({
    detectBash: false,
  });
  expect(await mesh.rerun(1, "priority=low")).toMatchObject({ commandShell: "sh" });
  const whole = await mesh.submit(
    "components: {a: {command: a, slots: 1}, b: {command: b, slots: 1, detectBash: false}, c: {command: c, slots: 1}}",
  );
  expect(separateComponents(whole).map((one) => one.commandShell)).toEqual(["bash", "sh", "bash"]);
});
