// Needs: root, network namespaces, nvidia, gcc
import { spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { type GpuMesh, startGpuMesh } from "./gpu-mesh.ts";

const MONITOR = ["nvidia-smi", "--query-gpu=uuid", "--format=csv,noheader", "-l", "1"];

let on: GpuMesh;
beforeAll(async () => {
  on = await startGpuMesh({ nodes: 1, gpus: 2, prepare: (host) => host.set(1, { "needs-reset": 1 }) });
});
afterAll(() => on?.stop());

const health = async () => (await on.mesh.client.nodes())[0]?.gpus.map(({ healthy }) => healthy);

it("a reset beside a monitor fails with the driver's words", async () => {
  const [program, ...args] = on.host(1).wrap;
  const monitor = spawn(program, [...args, ...MONITOR]);
  const exited = once(monitor, "exit");
  onTestFinished(async () => {
    monitor.kill("SIGKILL");
    await exited;
  });
  await once(monitor.stdout, "data");
  expect(await on.mesh.client.resetGpus("n1")).toEqual({
    kind: "failed",
    reason: expect.stringMatching(/is currently in use by another process.*: stop the programs/),
  });
  expect(await health()).toEqual([true, false]);
});

it("a reset beside the daemon's own sampler brings the GPU back", async () => {
  expect(await on.mesh.client.resetGpus("n1", { gpus: ["1"], mig: "off" })).toEqual({ kind: "reset" });
  await on.mesh.succeeded(await on.mesh.submit({ gpusPerNode: 2, command: "nvidia-smi -L" }));
});

it("a reset cannot turn MIG on in a GPU that has none", async () => {
  on.host(1).set(0, { mig: 0 });
  expect(await on.mesh.client.resetGpus("n1", { gpus: ["0"], mig: "on" })).toEqual({
    kind: "failed",
    reason: expect.stringContaining("MIG is unsupported"),
  });
});

it("a good GPU can be reset beside a lost one, which needs a reboot", async () => {
  on.host(1).set(0, { lost: 1 });
  expect(await on.mesh.client.resetGpus("n1", { gpus: ["1"] })).toEqual({ kind: "reset" });
  expect(await on.mesh.client.resetGpus("n1", { gpus: ["0"] })).toEqual({
    kind: "failed",
    reason: expect.stringMatching(/GPU is lost.*reboot the node/),
  });
});
