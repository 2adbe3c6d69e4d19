// Needs: gcc, shared data
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { poolTest } from "../../harness/pool-test.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "../../peers/fake-nvidia-smi.ts";
import { samplePath } from "../../peers/nvidia-smi/samples.ts";

it("without PyTorch for CUDA, pool test computes through the driver and names each broken GPU", async () => {
  const bin = mkdtempSync(join(tmpdir(), "gm-gpus-"));
  onTestFinished(() => rmSync(bin, { recursive: true }));
  execFileSync("gcc", [
    "-shared",
    "-fPIC",
    "-o",
    join(bin, "libcuda.so.1"),
    join(import.meta.dirname, "fake-libcuda.c"),
  ]);
  await writeFakeNvidiaSmi(bin, { xml: samplePath("xml/nvidia-k8stest-hw-qx-h100.xml") });
  const mesh = await TestMesh.start({
    daemons: 1,
    environment: () => ({ PATH: `${bin}:${process.env["PATH"]}` }),
  });
  onTestFinished(() => mesh.stop());
  const [, gone, wrong] = (await mesh.client.nodes()).flatMap(({ gpus }) => gpus.map(({ uuid }) => uuid));
  const faults = [`--env=LD_LIBRARY_PATH=${bin}`, `--env=GONE=${gone}`, `--env=WRONG=${wrong}`];
  const { exitCode, stdout } = await poolTest(mesh, "default", ...faults);
  expect(stdout).toContain("6 of 8 computed correctly");
  expect(stdout).toContain(`FAILED n1 at step gpu: ${gone}: cuInit failed: CUDA_ERROR_NO_DEVICE`);
  expect(stdout).toContain(`FAILED n1 at step gpu: ${wrong}: the computation gave a wrong result`);
  expect(exitCode).toBe(1);
});
