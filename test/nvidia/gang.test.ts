import { afterAll, beforeAll, expect, it } from "vitest";
import { connectedRanks, gang, type GpuMesh, startGpuMesh } from "./gpu-mesh.ts";

let on: GpuMesh;
beforeAll(async () => {
  on = await startGpuMesh({ nodes: 2, gpus: 4 });
  on.hosts.addBridges("br-1d7a30c2", "172.18.0.1/16");
});
afterAll(() => on?.stop());

it("four ranks on two hosts connect through NCCL beside a container bridge", async () => {
  const id = await on.mesh.submit({ ...gang(2, 2), environmentVariables: { NCCL_DEBUG: "INFO" } });
  await on.mesh.succeeded(id);
  const output = await on.mesh.log(id);
  expect(connectedRanks(output)).toEqual([0, 1, 2, 3]);
  expect(output).toContain("via NET/Socket");
  expect(output).toContain("via P2P");
});
