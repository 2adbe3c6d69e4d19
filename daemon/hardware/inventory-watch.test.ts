import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { sampleDocument } from "./nvidia-smi-parser/testing/sample-document.ts";
import { readGpuInventory } from "./gpu-inventory.ts";
import { InventoryWatch } from "./inventory-watch.ts";

it("finds a driver that is installed later, and then a fabric that becomes ready", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const env = { PATH: dir };
  let known = await readGpuInventory({ timeoutMs: 30_000, env });
  expect(known.state).toBe("absent");
  const hourMs = 3_600_000;
  const sampler = {
    intervalS: 5,
    silenceMaxMs: hourMs,
    restartDelayMinMs: hourMs,
    restartDelayMaxMs: hourMs,
  };
  const timing = {
    retryMs: 20,
    readIntervalMs: hourMs,
    readGapMs: hourMs,
    readTimeoutMs: hourMs,
    logIntervalMs: hourMs,
    sampler,
  };
  const watch = new InventoryWatch({
    first: known,
    onChange: (told) => (known = told),
    log: () => {},
    env,
    timing,
  });
  watch.start();
  onTestFinished(() => watch.stop());
  for (const [state, healthy] of [
    ["In Progress", false],
    ["Completed", true],
  ] as const) {
    const xml = sampleDocument([{ elements: { fabric: `<state>${state}</state>` } }]);
    writeFileSync(join(dir, "new"), `#!/bin/sh\n[ "$1" = -q ] || exec /bin/sleep 600\necho '${xml}'\n`, {
      mode: 0o755,
    });
    renameSync(join(dir, "new"), join(dir, "nvidia-smi"));
    await expect.poll(() => known.gpus).toMatchObject([{ healthy }]);
  }
});
