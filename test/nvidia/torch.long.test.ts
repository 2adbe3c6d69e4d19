// Needs: root, network namespaces, nvidia, cuda torch, gcc
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { CUDA_TORCH_PREFIX, CUDA_TORCH_STACK } from "../machine.ts";
import { connectedRanks, type GpuMesh, startGpuMesh } from "./gpu-mesh.ts";

const torchrun = {
  script: join(import.meta.dirname, "jobs/torch_rank.py"),
  interpreter: join(CUDA_TORCH_PREFIX, "bin/python"),
};

let on: GpuMesh;
beforeAll(async () => {
  on = await startGpuMesh({ nodes: 2, gpus: 4, stack: CUDA_TORCH_STACK });
  on.hosts.addBridges("br-1d7a30c2", "172.18.0.1/16");
});
afterAll(() => on?.stop());

it("torchrun connects four ranks on two hosts through NCCL, beside a container bridge", async () => {
  const environmentVariables = { NCCL_DEBUG: "INFO" };
  const id = await on.mesh.submit({
    nodeCount: 2,
    gpusPerNode: 2,
    launch: { torchrun },
    environmentVariables,
  });
  const job = await on.mesh.client.wait(id);
  expect(job.state, await on.mesh.log(id, "stderr")).toBe("succeeded");
  const output = await on.mesh.log(id);
  expect(connectedRanks(output)).toEqual([0, 1, 2, 3]);
  expect(output).toContain("via NET/Socket");
});

it("a job with two ranks on one GPU fails with NCCL's own reason", async () => {
  const launch = { torchrun: { ...torchrun, arguments: "--same-gpu" } };
  const job = await on.mesh.client.wait(await on.mesh.submit({ gpusPerNode: 2, launch }));
  expect(job).toMatchObject({ state: "failed", reason: expect.stringContaining("Duplicate GPU detected") });
});
