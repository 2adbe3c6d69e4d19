// The folder h200 has replies of nvidia-smi 580.178.04 in a VM with one H200. Only the card's identifiers are replaced.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readGpus } from "../../../daemon/hardware/nvidia-smi.ts";
import { topologyIn } from "../../../daemon/hardware/nvidia-smi-output.ts";
import { concernsGpu, xidIn } from "../../../daemon/hardware/nvidia-smi-parser/xid.ts";
import { runCommand } from "../../../runtime/run-command.ts";
import { writeFakeNvidiaSmi } from "../fake-nvidia-smi.ts";

const recording = (name: string): string => join(import.meta.dirname, "h200", name);

it("a real H200 in a VM is healthy, and has its size and its CPUs", async () => {
  const options = await putOnPath();
  const gpu = {
    name: "NVIDIA H200",
    memoryMiB: 143_771,
    pciBusId: "00000000:00:06.0",
    health: { verdict: "healthy", reasons: [] },
  };
  expect(await readGpus(options)).toMatchObject({
    report: { driver: "580.178.04", problems: [], gpus: [gpu] },
  });
  expect(topologyIn(await runCommand("nvidia-smi", ["topo", "-m"], options))).toMatchObject({
    matrix: { devices: [{ name: "GPU0", cpuAffinity: "0-15", numaNode: 0 }], problems: [] },
  });
});

it("the Xid error that a wrong label causes is no fault of the GPU", () => {
  const xid = xidIn("NVRM: Xid (PCI:0000:00:06): 43, pid=5176, name=python3, channel 0x0000000a", 0);
  expect(xid).toMatchObject({ pciBusId: "00000000:00:06.0", code: 43 });
  expect(xid && concernsGpu(xid)).toBe(false);
});

/** The options of a command that finds an nvidia-smi with these replies. */
async function putOnPath() {
  const dir = mkdtempSync(join(tmpdir(), "gpumesh-h200-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  await writeFakeNvidiaSmi(dir, { xml: recording("with-process.xml"), topo: recording("topo.txt") });
  return { timeoutMs: 60_000, env: { PATH: `${dir}:${process.env.PATH}` } };
}
