import { afterAll, beforeAll, expect, it } from "vitest";
import { BatchAiMesh } from "../../harness/batch-ai-mesh.ts";

const [group, workspace, experiment] = ["vision-group", "vision", "resnet"] as const;
let mesh: BatchAiMesh;
beforeAll(async () => {
  mesh = await BatchAiMesh.start();
});
afterAll(() => mesh?.stop());

it("a job of Batch AI's client lives from its workspace to its deletion", async () => {
  const { client } = mesh;
  await client.workspaces.create(group, workspace, { location: "eastus", tags: { team: "vision" } });
  await client.experiments.create(group, workspace, experiment);
  const { id = "", ...cluster } = await client.clusters.create(group, workspace, "nc6", {
    vmSize: "STANDARD_NC6",
    scaleSettings: { manual: { targetNodeCount: 1 } },
    userAccountSettings: { adminUserName: "ada", adminUserPassword: "not shown" },
  });
  expect(cluster).toMatchObject({
    provisioningState: "succeeded",
    userAccountSettings: { adminUserName: "ada" },
  });
  expect(JSON.stringify(cluster)).not.toContain("not shown");

  const body = {
    cluster: { id },
    nodeCount: 1,
    stdOutErrPathPrefix: "$AZ_BATCHAI_JOB_TEMP",
    outputDirectories: [{ id: "MODEL", pathPrefix: "$AZ_BATCHAI_JOB_TEMP", pathSuffix: "model" }],
    customToolkitSettings: { commandLine: "echo trained > $AZ_BATCHAI_OUTPUT_MODEL/weights; exit 3" },
  };
  const job = [group, workspace, experiment, "train"] as const;
  expect(await client.jobs.create(...job, body)).toMatchObject({ ...body, toolType: "custom" });
  await expect(client.jobs.create(...job, body)).rejects.toMatchObject({ statusCode: 409, code: "Conflict" });
  const tooLarge = client.jobs.create(group, workspace, experiment, "large", { ...body, nodeCount: 2 });
  await expect(tooLarge).rejects.toMatchObject({ statusCode: 400, code: "InvalidNodeCount" });
  await mesh.until(async () => (await client.jobs.get(...job)).executionState === "failed", "the job to end");
  expect((await client.jobs.get(...job)).executionInfo).toMatchObject({
    exitCode: 3,
    errors: [{ code: "JobFailed" }],
  });
  expect((await client.jobs.listByExperiment(group, workspace, experiment)).map(({ name }) => name)).toEqual([
    "train",
  ]);
  const [file] = await client.jobs.listOutputFiles(...job, { outputdirectoryid: "MODEL" });
  expect(file).toMatchObject({ name: "weights", fileType: "file", contentLength: 8 });
  expect(await mesh.download(file?.downloadUrl ?? "")).toBe("trained\n");
  expect(await mesh.download(file?.downloadUrl ?? "", { range: "bytes=5-" })).toBe("ed\n");

  const elsewhere = JSON.stringify({
    workspace,
    experiment,
    name: "mine",
    customToolkitSettings: { commandLine: "true" },
  });
  const number = (await mesh.submit(elsewhere)).trim();
  const mine = [group, workspace, experiment, `mine-${number}`] as const;
  const names = async (): Promise<unknown> =>
    (await client.jobs.listByExperiment(group, workspace, experiment)).map(({ name }) => name);
  expect(await names()).toEqual(["train", mine[3]]);
  await mesh.until(
    async () => (await client.jobs.get(...mine)).executionState === "succeeded",
    "that job to end",
  );
  expect(await client.jobs.listOutputFiles(...mine, { outputdirectoryid: "stdouterr" })).toHaveLength(2);
  await client.jobs.deleteMethod(...mine);
  expect(await names()).toEqual(["train"]);

  const endless = [group, workspace, experiment, "endless"] as const;
  await client.jobs.create(...endless, { ...body, customToolkitSettings: { commandLine: "sleep 1000" } });
  const inUse = client.clusters.deleteMethod(group, workspace, "nc6");
  await expect(inUse).rejects.toMatchObject({ statusCode: 409, code: "ClusterInUse" });
  await client.jobs.terminate(...endless);
  expect(await client.jobs.get(...endless)).toMatchObject({ executionState: "failed" });

  const scaled = await client.clusters.update(group, workspace, "nc6", {
    scaleSettings: { manual: { targetNodeCount: 0 } },
  });
  expect(scaled).toMatchObject({ allocationState: "resizing", currentNodeCount: 1 });
  await mesh.until(
    async () => (await client.clusters.get(group, workspace, "nc6")).currentNodeCount === 0,
    "the cluster to be empty",
  );
  const tooSmall = client.jobs.create(group, workspace, experiment, "small", body);
  await expect(tooSmall).rejects.toMatchObject({ statusCode: 400, code: "InvalidNodeCount" });

  await client.jobs.deleteMethod(...job);
  await expect(client.jobs.get(...job)).rejects.toMatchObject({ statusCode: 404, code: "ResourceNotFound" });
  await client.workspaces.deleteMethod(group, workspace);
  expect(await client.workspaces.list()).toEqual([]);
});
