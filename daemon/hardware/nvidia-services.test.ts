import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { sampleDocument } from "./nvidia-smi-parser/testing/sample-document.ts";
import { parseNvidiaSmiQuery } from "./nvidia-smi-parser/parse-query.ts";
import { checkFabricManager, checkMps } from "./nvidia-services.ts";

const nvSwitch = { "driver/nvidia-nvswitch/devices/0000:c3:00.0/information": "" };
const host = { "2/comm": "kthreadd\n" };

function procWith(files: Record<string, string>): string {
  const dir = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), text);
  }
  return dir;
}

it.each([
  ["with NVSwitches and no fabric manager", "unhealthy", { ...host, ...nvSwitch }],
  ["with both", "healthy", { ...host, ...nvSwitch, "812/comm": "nv-fabricmanage\n" }],
  ["without NVSwitches", "healthy", host],
  ["seen from a container", "healthy", nvSwitch],
])("an A100 %s is %s", async (_, verdict, files) => {
  const { gpus } = await checkFabricManager(parseNvidiaSmiQuery(sampleDocument([{}])), procWith(files));
  expect(gpus[0]?.health.verdict).toBe(verdict);
});

it.each([
  ["without MPS", true, host],
  ["with MPS", false, { ...host, "90/comm": "nvidia-cuda-mps\n" }],
])("a GPU in the mode Exclusive_Process %s takes one job only: %s", async (_, isExclusive, files) => {
  const report = parseNvidiaSmiQuery(
    sampleDocument([{ elements: { compute_mode: "Exclusive_Process" } }, {}]),
  );
  const { gpus } = await checkMps(report, procWith(files));
  expect(gpus.map((gpu) => gpu.isExclusive)).toEqual([isExclusive, false]);
});
