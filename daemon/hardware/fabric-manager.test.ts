import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { sampleDocument } from "./nvidia-smi-parser/testing/sample-document.ts";
import { parseNvidiaSmiQuery } from "./nvidia-smi-parser/parse-query.ts";
import { checkFabricManager } from "./fabric-manager.ts";

const nvSwitch = { "driver/nvidia-nvswitch/devices/0000:c3:00.0/information": "" };
const host = { "2/comm": "kthreadd\n" };

it.each([
  ["with NVSwitches and no fabric manager", "unhealthy", { ...host, ...nvSwitch }],
  ["with both", "healthy", { ...host, ...nvSwitch, "812/comm": "nv-fabricmanage\n" }],
  ["without NVSwitches", "healthy", host],
  ["seen from a container", "healthy", nvSwitch],
])("an A100 %s is %s", async (_, verdict, files) => {
  const dir = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), text);
  }
  const { gpus } = await checkFabricManager(parseNvidiaSmiQuery(sampleDocument([{}])), dir);
  expect(gpus[0]?.health.verdict).toBe(verdict);
});
