import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import {
  sampleDocument,
  sampleUuid,
} from "../../daemon/hardware/nvidia-smi-parser/testing/sample-document.ts";
import { TestMesh } from "../harness/test-mesh.ts";

const dir = mkdtempSync(join(tmpdir(), "gm-driver-"));
const NVIDIA_SMI = `#!/bin/sh
cd ${dir}
case $1 in
  -q) cat report ;;
  --query-compute-apps=*) cat apps ;;
  --query-gpu=*) exec sleep 600 ;;
  *) exit 2 ;;
esac
`;
let mesh: TestMesh;

beforeAll(async () => {
  writeFileSync(join(dir, "driver"), NVIDIA_SMI, { mode: 0o755 });
  writeFileSync(join(dir, "apps"), "");
  writeFileSync(join(dir, "report"), sampleDocument([{}]));
  mesh = await TestMesh.start({
    daemons: 1,
    environment: () => ({ PATH: `${dir}:${process.env["PATH"] ?? ""}` }),
    beforeStart: (daemon) => daemon.configure({ ignoredGpuPrograms: ["sleep"] }),
  });
});
afterAll(async () => {
  await mesh?.stop();
  rmSync(dir, { recursive: true });
});

const gpu = async () => (await mesh.client.nodes())[0]?.gpus[0];

async function gpusOfJob(): Promise<string> {
  const id = await mesh.submit({ name: "whole", command: "echo $CUDA_VISIBLE_DEVICES" });
  await mesh.succeeded(id);
  return (await mesh.log(id)).trim();
}

it("the first job gets the GPU whose driver the pool's set-up task has installed", async () => {
  const setupTask = { commandLine: `mv ${dir}/driver ${dir}/nvidia-smi` };
  expect(await mesh.client.setPool("default", JSON.stringify({ setupTask }))).toEqual([]);
  expect(await gpusOfJob()).toBe(sampleUuid(0));
});

it("a job runs beside a program that the node ignores", async () => {
  const other = spawn("sleep", ["600"]);
  onTestFinished(() => {
    writeFileSync(join(dir, "apps"), "");
    other.kill();
  });
  writeFileSync(join(dir, "apps"), `${sampleUuid(0)}, ${other.pid}, sleep, 4000\n`);
  expect(await gpusOfJob()).toBe(sampleUuid(0));
  expect((await gpu())?.reasons).toEqual([expect.stringContaining("shared with sleep 600")]);
});

it("a reset on an unknown node is refused", async () => {
  await expect(mesh.client.resetGpus("n9")).rejects.toThrow("n9");
});
