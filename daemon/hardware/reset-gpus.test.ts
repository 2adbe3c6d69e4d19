import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { readGpuInventory } from "./gpu-inventory.ts";
import { sampleDocument, sampleUuid } from "./nvidia-smi-parser/testing/sample-document.ts";
import { resetGpus } from "./reset-gpus.ts";

const report = sampleDocument(
  ["N/A", "Enabled"].map((mode, at) => ({
    uuid: sampleUuid(at),
    pciBusId: `00000000:1${at}:00.0`,
    elements: { mig_mode: `<current_mig>${mode}</current_mig>` },
  })),
);
const NVIDIA_SMI = `#!/bin/sh
case $1 in
  -q) echo '${report}' ;;
  -mig) echo 'Treating as warning and moving on.' ;;
esac
`;

it("a reset fails unless the chosen GPUs have the wanted MIG mode afterwards", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gpumesh-reset-"));
  writeFileSync(join(dir, "nvidia-smi"), NVIDIA_SMI, { mode: 0o755 });
  vi.stubEnv("PATH", dir);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(dir, { recursive: true });
  });
  const { gpus } = await readGpuInventory({ timeoutMs: 30_000 });
  const [plain, split] = [gpus.slice(0, 1), gpus.slice(1)];
  await expect(resetGpus([], true)).rejects.toThrow("MIG is unsupported on the GPU at 00000000:10:00.0");
  await expect(resetGpus(split, false)).rejects.toThrow("MIG is enabled on the GPU at 00000000:11:00.0");
  await expect(resetGpus(split, true)).resolves.toBeUndefined();
  await expect(resetGpus(plain, false)).resolves.toBeUndefined();
});
