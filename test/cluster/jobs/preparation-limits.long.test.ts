import { afterAll, beforeAll, expect, it } from "vitest";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import { writeFakeGpus } from "../../../daemon/setup/fake-gpus.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 1,
    slots: 8,
    beforeStart: ({ folder }) => writeFakeGpus(new DataFolder(folder), 8),
  });
  expect(await mesh.client.setPool("default", "limits: {time: 90s, idle: 20s}")).toEqual([]);
});
afterAll(() => mesh?.stop());

async function run(properties: object) {
  const job = {
    gpus: 1,
    slotsPerNode: 1,
    time: "30s",
    environmentVariables: [{ name: "FAKE_GPU_PERCENT", value: "0" }],
    customToolkitSettings: { commandLine: "true" },
  };
  return mesh.client.wait(await mesh.submit({ ...job, ...properties }));
}

it.concurrent("a quiet installation outlasts the idle limit and the job's time, as does one that waits for it", async () => {
  const setup = "sleep 1\n".repeat(50);
  const jobs = await Promise.all([run({ setup }), run({ setup })]);
  expect(jobs.map(({ state, reason }) => state + reason)).toEqual(["succeeded", "succeeded"]);
});

it.concurrent.for([
  [{ setup: "sleep 600" }, "cancelled", "limits.idle"],
  [{ jobPreparation: { commandLine: "sleep 600" } }, "cancelled", "limits.idle"],
  [{ jobPreparation: { commandLine: "while sleep 1; do echo again; done" } }, "failed", "limits.time"],
] as const)("a job with %j is %s by %s", async ([properties, state, limit]) => {
  expect(await run(properties)).toMatchObject({ state, reason: expect.stringContaining(limit) });
});
