// Needs: shared data
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type GpuInventory, readGpuInventory } from "../../../daemon/hardware/gpu-inventory.ts";
import { InventoryWatch } from "../../../daemon/hardware/inventory-watch.ts";
import { writeFakeNvidiaSmi } from "../fake-nvidia-smi.ts";
import { samplePath } from "./samples.ts";

const healthy = samplePath("xml/nvidia-k8stest-mock-qx-gb200-healthy.xml");

let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "gpumesh-watch-"));
});

afterEach(async () => {
  await rm(dir, { recursive: true, force: true });
});

describe("InventoryWatch", () => {
  it("reports that a GPU is lost long before the next regular reading, and that it is back", async () => {
    await writeFakeNvidiaSmi(dir, { xml: healthy });
    const env = { ...process.env, PATH: `${dir}:${process.env["PATH"] ?? ""}` };
    const told: GpuInventory[] = [];
    const log: string[] = [];
    const watch = new InventoryWatch({
      first: await readGpuInventory({ timeoutMs: 10_000, env }),
      onChange: (gpus) => told.push(gpus),
      log: (line) => log.push(line),
      env,
      timing: {
        readIntervalMs: 3_600_000,
        retryMs: 3_600_000,
        readGapMs: 50,
        readTimeoutMs: 10_000,
        logIntervalMs: 50,
        sampler: { intervalS: 1, silenceMaxMs: 30_000, restartDelayMinMs: 100, restartDelayMaxMs: 1_000 },
      },
    });
    watch.start();
    try {
      // The health can only change after a first sample of the healthy GPU.
      await vi.waitFor(() => expect(watch.latest(failing)).not.toBeNull(), waiting);
      await writeFakeNvidiaSmi(dir, { xml: healthy, lost: [1] });
      await vi.waitFor(() => expect(healthOf(told.at(-1))).toEqual([true, false]), waiting);
      expect(log.join("\n")).toContain(`the health of ${failing} changed`);
      await writeFakeNvidiaSmi(dir, { xml: healthy });
      await watch.refresh();
      expect(healthOf(told.at(-1))).toEqual([true, true]);
    } finally {
      watch.stop();
    }
  });
});

const failing = "GPU-b200b200-0000-0000-0000-000000000001";
const waiting = { timeout: 30_000, interval: 50 };

function healthOf(inventory: GpuInventory | undefined): readonly boolean[] {
  return (inventory?.gpus ?? []).map((gpu) => gpu.healthy);
}
