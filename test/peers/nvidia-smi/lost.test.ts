import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { computeProcesses } from "../../../daemon/hardware/compute-processes.ts";
import { readGpuInventory, withMissing } from "../../../daemon/hardware/gpu-inventory.ts";
import { InventoryWatch } from "../../../daemon/hardware/inventory-watch.ts";
import {
  sampleDocument,
  sampleUuid,
} from "../../../daemon/hardware/nvidia-smi-parser/testing/sample-document.ts";
import { writeFakeNvidiaSmi } from "../fake-nvidia-smi.ts";

const dir = mkdtempSync(join(tmpdir(), "gpumesh-lost-"));
const options = { timeoutMs: 30_000, env: { PATH: `${dir}:${process.env["PATH"] ?? ""}` } };
const [xml, apps] = [join(dir, "report.xml"), join(dir, "apps.csv")];
const all = [0, 1, 2];
writeFileSync(
  xml,
  sampleDocument(all.map((at) => ({ uuid: sampleUuid(at), pciBusId: `00000000:1${at}:00.0` }))),
);
writeFileSync(apps, `${sampleUuid(2)}, 171, sh, 100\n`);
afterAll(() => rmSync(dir, { recursive: true }));

async function readWithout(lost: readonly number[]) {
  await writeFakeNvidiaSmi(dir, { xml, apps, lost });
  return readGpuInventory(options);
}

it.each([[[1]], [[0, 1]], [all]])("the GPUs %j are lost, and any others stay healthy", async (lost) => {
  const before = await readWithout([]);
  const { gpus } = withMissing(before.gpus, await readWithout(lost));
  const loss = { healthy: false, isLost: true, reasons: [expect.stringContaining("the GPU is lost")] };
  expect(gpus).toEqual(before.gpus.map((gpu) => (lost.includes(gpu.index) ? { ...gpu, ...loss } : gpu)));
});

it("a daemon that starts after a loss has the indexes, processes and samples of the other GPUs", async () => {
  const first = await readWithout([1]);
  expect(first.gpus.map(({ index }) => index)).toEqual([0, 2]);
  expect(await computeProcesses(options)).toMatchObject({ kind: "known", processes: [{ pid: 171 }] });
  const watch = new InventoryWatch({ first, onChange: () => {}, log: () => {}, env: options.env });
  onTestFinished(() => watch.stop());
  watch.start();
  await expect.poll(() => watch.latest(sampleUuid(2)), { timeout: 30_000 }).not.toBeNull();
});
