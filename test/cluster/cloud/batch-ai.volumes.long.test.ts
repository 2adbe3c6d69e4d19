// Needs: root
import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { BatchAiMesh } from "../../harness/batch-ai-mesh.ts";

const [group, workspace, experiment] = ["vision-group", "vision", "resnet"] as const;
const userAccountSettings = { adminUserName: "ada", adminUserPassword: "not shown" };
let mesh: BatchAiMesh;
beforeAll(async () => {
  mesh = await BatchAiMesh.start();
});
afterAll(() => mesh?.stop());

it("a job on a low-priority cluster leaves its output on a file server, where it is found after the end", async () => {
  const { client } = mesh;
  await client.workspaces.create(group, workspace, { location: "eastus" });
  expect(await client.workspaces.update(group, workspace, { tags: { team: "vision" } })).toMatchObject({
    tags: { team: "vision" },
  });
  await client.experiments.create(group, workspace, experiment);
  const server = await client.fileServers.create(group, workspace, "nfs", {
    vmSize: "STANDARD_D1",
    sshConfiguration: { userAccountSettings },
    dataDisks: { diskSizeInGB: 10, diskCount: 1, storageAccountType: "Standard_LRS" },
  });
  const folder = server.mountSettings?.mountPoint ?? "";
  expect(folder).toMatch(/[/]nfs-\w{6}$/);
  const fileServers = [{ fileServer: { id: server.id ?? "" }, relativeMountPath: "nfs" }];
  const { id = "" } = await client.clusters.create(group, workspace, "low", {
    vmSize: "STANDARD_D1",
    vmPriority: "lowpriority",
    scaleSettings: { autoScale: { minimumNodeCount: 0, maximumNodeCount: 1 } },
    userAccountSettings,
    nodeSetup: { mountVolumes: { fileServers } },
  });
  const pathPrefix = "$AZ_BATCHAI_MOUNT_ROOT/nfs";
  const job = [group, workspace, experiment, "train"] as const;
  await client.jobs.create(...job, {
    cluster: { id },
    nodeCount: 1,
    stdOutErrPathPrefix: pathPrefix,
    outputDirectories: [
      { id: "ALL", pathPrefix },
      { id: "MODEL", pathPrefix, pathSuffix: "model" },
    ],
    customToolkitSettings: { commandLine: "echo trained | tee $AZ_BATCHAI_OUTPUT_MODEL/weights" },
  });
  await mesh.until(
    async () => (await client.jobs.get(...job)).executionState === "succeeded",
    "the job to end",
  );

  const namesIn = async (outputdirectoryid: string): Promise<unknown> =>
    (await client.jobs.listOutputFiles(...job, { outputdirectoryid })).map(({ name }) => name);
  expect(await namesIn("stdouterr")).toEqual(["stderr.txt", "stdout.txt"]);
  expect(await namesIn("ALL")).toEqual(["model", "stdouterr"]);
  const [weights] = await client.jobs.listOutputFiles(...job, { outputdirectoryid: "MODEL" });
  expect(await mesh.download(weights?.downloadUrl ?? "")).toBe("trained\n");
  const nodes = await client.jobs.listRemoteLoginInformation(...job);
  expect(nodes).toHaveLength(1);
  expect(await client.clusters.listRemoteLoginInformation(group, workspace, "low")).toMatchObject([...nodes]);
  const inUse = client.fileServers.deleteMethod(group, workspace, "nfs");
  await expect(inUse).rejects.toMatchObject({ statusCode: 409, code: "FileServerInUse" });
  rmSync(folder, { recursive: true, force: true });
});
