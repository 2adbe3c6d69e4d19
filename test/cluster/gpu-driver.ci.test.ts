import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import {
  sampleDocument,
  sampleUuid,
} from "../../daemon/hardware/nvidia-smi-parser/testing/sample-document.ts";
import { TestMesh } from "../harness/test-mesh.ts";

const dir = mkdtempSync(join(tmpdir(), "gm-driver-"));
/** Like the real program, it refuses a reset while another instance has the GPU open. */
const NVIDIA_SMI = `#!/bin/sh
cd ${dir}
exec 9>>device
case $1 in
  -q) cat report ;;
  --query-compute-apps=*) cat apps ;;
  --query-gpu=*) flock -s 9; exec sleep 600 ;;
  --gpu-reset | -mig)
    [ ! -e monitored ] && flock -n 9 || { echo "In use by another client"; exit 255; }
    echo "$*" >>calls; cp healthy report ;;
  *) exit 2 ;;
esac
`;
let mesh: TestMesh;

beforeAll(async () => {
  writeFileSync(join(dir, "driver"), NVIDIA_SMI, { mode: 0o755 });
  writeFileSync(join(dir, "apps"), "");
  for (const name of ["report", "healthy"]) writeFileSync(join(dir, name), sampleDocument([{}]));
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

it("a reset fails with the driver's words beside a monitor, and succeeds beside the daemon's sampler", async () => {
  writeFileSync(join(dir, "report"), sampleDocument([{ elements: { gpu_recovery_action: "Reset" } }]));
  writeFileSync(join(dir, "monitored"), "");
  expect(await mesh.client.resetGpus("n1")).toEqual({
    kind: "failed",
    reason: expect.stringContaining("(In use by another client): stop the programs"),
  });
  await mesh.until(async () => (await gpu())?.healthy === false, "an unhealthy GPU");
  rmSync(join(dir, "monitored"));
  expect(await mesh.client.resetGpus("n1", { gpus: ["0"], mig: "off" })).toEqual({ kind: "reset" });
  const uuid = sampleUuid(0);
  expect(readFileSync(join(dir, "calls"), "utf8")).toBe(`-mig 0 -i ${uuid}\n--gpu-reset -i ${uuid}\n`);
  expect(await gpusOfJob()).toBe(uuid);
});

it("a reset on an unknown node is refused", async () => {
  await expect(mesh.client.resetGpus("n9")).rejects.toThrow("n9");
});
