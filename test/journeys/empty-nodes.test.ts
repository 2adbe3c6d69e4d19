// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FRAMEWORKS_PREFIX } from "../machine.ts";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

const checkpointBytes = 5e9;
const SAMPLE_EVERY_MS = 5_000;

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ emptyNodes: true });
});
afterAll(() => lab?.remove());

/** The most memory that any process but the job's has had on a worker. Transfer processes come and go, so it samples. */
async function measurePeakBytes(training: Training): Promise<number> {
  let peak = 0;
  while (!training.hasEnded) {
    await sleep(SAMPLE_EVERY_MS);
    for (const worker of lab.workers) {
      const { output } = await worker.type("grep -shE '^(Name|VmHWM)' /proc/[0-9]*/status");
      for (const [, kib] of output.matchAll(/^Name:\t(?!python).*\nVmHWM:\s+(\d+)/gm))
        peak = Math.max(peak, Number(kib) * 1024);
    }
  }
  return peak;
}

it("PyTorch travels to empty nodes once, and a checkpoint of 5 GB survives its node", async ({
  annotate,
  onTestFailed,
}) => {
  const shell = await lab.checkOut("large");
  const training = new Training(
    shell,
    "gpumesh run --name train --upload-env --checkpoint out -- python train.py",
  );
  onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose("train")}`));
  const peakBytes = measurePeakBytes(training);
  expect(await training.firstStep(1)).toBe(0);
  expect(training.output).toMatch(/frameworks .*: sent [\d.]+ G/);
  for (const worker of lab.workers) await worker.does(`test ! -e ${FRAMEWORKS_PREFIX}`);

  await training.savedStep(1, 0);
  await expect
    .poll(async () => (await lab.job("train")).checkpoint?.bytes, {
      interval: SAMPLE_EVERY_MS,
      timeout: 400_000,
    })
    .toBeGreaterThan(checkpointBytes);
  await lab.machine((await lab.job("train")).attempts[0]?.parts[0]?.node ?? "").off();
  // The node timeout alone takes up to 5 minutes, so the restore gets a wait of its own.
  await expect
    .poll(async () => (await lab.job("train")).attempts, { interval: SAMPLE_EVERY_MS, timeout: 400_000 })
    .toHaveLength(2);
  expect(await training.firstStep(2)).toBe(1);
  const [saved, ...restored] = (await training.ended).match(/weights \w{64}/g) ?? [];
  expect(restored).toEqual([saved]);
  const peak = await peakBytes;
  await annotate(`peak memory of a process: ${Math.round(peak / 1e6)} MB`);
  expect(peak).toBeGreaterThan(0);
  expect.soft(peak).toBeLessThan(checkpointBytes / 10);

  const second = await shell(
    "gpumesh run --upload-env -- python -c 'import torch; print(torch.ones(2).sum())'",
  );
  expect(second).toMatch(/frameworks .*: nothing has changed/);
  expect(second).toContain("tensor(2.)");

  const inVenv = "python -m venv --without-pip --system-site-packages .venv && . .venv/bin/activate";
  expect(
    await shell(
      `${inVenv} && gpumesh run --upload-env -- python -c 'import sys, torch; print(sys.executable)'`,
    ),
  ).toContain("/.venv/bin/python\n");
});
