import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { BatchAiMesh } from "../../harness/batch-ai-mesh.ts";

const place = ["vision-group", "vision"] as const;
const userAccountSettings = { adminUserName: "ada", adminUserPassword: "not shown" };
const namesOf = (all: readonly { readonly name?: string }[]): readonly unknown[] =>
  all.map(({ name }) => name);
let mesh: BatchAiMesh;
beforeAll(async () => {
  mesh = await BatchAiMesh.start();
  await mesh.client.workspaces.create(...place, { location: "eastus" });
});
afterAll(() => mesh?.stop());

it("Batch AI's client reads operations, usages and workspaces, and changes tags", async () => {
  const { operations, usages, workspaces } = mesh.client;
  expect(namesOf(await operations.list())).toContain("Microsoft.BatchAI/workspaces/write");
  expect((await usages.list("eastus")).length).toBeGreaterThan(0);
  await workspaces.update(...place, { tags: { team: "speech" } });
  expect((await workspaces.get(...place)).tags).toEqual({ team: "speech" });
  expect(namesOf(await workspaces.listByResourceGroup(place[0]))).toEqual(["vision"]);
});

it("a file server lives from its creation to its deletion", async () => {
  const { fileServers } = mesh.client;
  const { mountSettings } = await fileServers.create(...place, "nfs", {
    vmSize: "STANDARD_D1",
    sshConfiguration: { userAccountSettings },
    dataDisks: { diskCount: 1, diskSizeInGB: 10, storageAccountType: "Standard_LRS" },
  });
  onTestFinished(() => rmSync(mountSettings?.mountPoint ?? "", { recursive: true, force: true }));
  expect((await fileServers.get(...place, "nfs")).provisioningState).toBe("succeeded");
  expect(namesOf(await fileServers.listByWorkspace(...place))).toEqual(["nfs"]);
  await fileServers.deleteMethod(...place, "nfs");
  expect(await fileServers.listByWorkspace(...place)).toEqual([]);
});

it("1,100 jobs come in pages, and go with their experiment", async () => {
  const { clusters, experiments, jobs } = mesh.client;
  const experiment = [...place, "many"] as const;
  await experiments.create(...experiment);
  expect((await experiments.get(...experiment)).name).toBe("many");
  const scaleSettings = { autoScale: { minimumNodeCount: 0, maximumNodeCount: 1 } };
  const { id = "" } = await clusters.create(...place, "nc6", {
    vmSize: "STANDARD_NC6",
    scaleSettings,
    userAccountSettings,
  });
  expect(await clusters.listByWorkspace(...place)).toMatchObject([{ name: "nc6", scaleSettings }]);
  const body = {
    cluster: { id },
    nodeCount: 1,
    stdOutErrPathPrefix: "$AZ_BATCHAI_JOB_TEMP",
    customToolkitSettings: { commandLine: "exec sleep 1000" },
  };
  await jobs.create(...experiment, "first", body);
  await mesh.until(
    async () => (await jobs.get(...experiment, "first")).executionState === "running",
    "a job to run",
  );
  expect(await jobs.listRemoteLoginInformation(...experiment, "first")).toHaveLength(1);
  expect(await clusters.listRemoteLoginInformation(...place, "nc6")).toHaveLength(1);

  const names = Array.from({ length: 1_099 }, (_, nth) => `job-${nth}`);
  for (let from = 0; from < names.length; from += 20)
    await Promise.all(names.slice(from, from + 20).map((name) => jobs.create(...experiment, name, body)));
  const first = await jobs.listByExperiment(...experiment);
  const second = await jobs.listByExperimentNext(first.nextLink ?? "");
  expect([first.length, second.length, second.nextLink]).toEqual([1_000, 100, undefined]);
  expect(new Set(namesOf([...first, ...second]))).toEqual(new Set(["first", ...names]));

  await experiments.deleteMethod(...experiment);
  expect(await experiments.listByWorkspace(...place)).toEqual([]);
  await clusters.deleteMethod(...place, "nc6");
  expect(await clusters.listByWorkspace(...place)).toEqual([]);
});
