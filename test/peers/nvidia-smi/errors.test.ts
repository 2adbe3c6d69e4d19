// Needs: shared data, prepared data
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readGpus } from "../../../daemon/hardware/nvidia-smi.ts";
import type { GpuReading } from "../../../daemon/hardware/nvidia-smi-output.ts";
import { parseNvidiaSmiList } from "../../../daemon/hardware/nvidia-smi-parser/list.ts";
import { parseNvidiaSmiQuery } from "../../../daemon/hardware/nvidia-smi-parser/parse-query.ts";
import { parseTopologyMatrix } from "../../../daemon/hardware/nvidia-smi-parser/topology.ts";
import { writeFakeNvidiaSmi } from "../fake-nvidia-smi.ts";
import { readSample, samplePath, samplesIn } from "./samples.ts";

let dir: string;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), "gpumesh-nvidia-smi-errors-"));
});

afterAll(async () => {
  await rm(dir, { recursive: true, force: true });
});

/** For each failure: the exit code, the kind of reading, and words of the suggested next step. */
const failures: readonly (readonly [string, number, GpuReading["kind"], string])[] = [
  ["errors/no-devices.exit6.txt", 6, "none", ""],
  ["errors/driver-not-loaded.exit9.txt", 9, "failed", "modprobe nvidia"],
  ["errors/nvml-version-mismatch.exit18.txt", 18, "failed", "reboot the node"],
  ["errors/nvml-unknown-error-container.txt", 255, "failed", "recreate the container"],
  ["errors/device-handle-unknown-error.txt", 15, "failed", "reboot the node"],
  ["errors/mig-insufficient-permissions.txt", 4, "failed", "root"],
];

describe("readGpus", () => {
  it.each(failures)("reads %s with exit code %i as %s", async (file, exitCode, kind, step) => {
    await writeFakeNvidiaSmi(dir, { xml: samplePath(file), exitCode });
    const reading = await readGpus({
      timeoutMs: 10_000,
      env: { ...process.env, PATH: `${dir}:${process.env["PATH"] ?? ""}` },
    });
    expect(reading.kind).toBe(kind);
    if (reading.kind !== "failed") return;
    const firstLine = readSample(file).trim().split("\n")[0] ?? "";
    expect(reading).toMatchObject({ exitCode, nextStep: expect.stringContaining(step) });
    expect(reading.reason).toContain(firstLine);
  });

  it("covers every exit code in the names of the files", () => {
    for (const { file } of samplesIn("errors")) {
      const named = /\.exit(\d+)\./.exec(file)?.[1];
      if (named !== undefined)
        expect(failures).toContainEqual([file, Number(named), expect.any(String), expect.any(String)]);
    }
  });
});

describe.each(samplesIn("errors"))("$file", ({ file }) => {
  it("is a problem for each parser, and gives no GPU", () => {
    const text = readSample(file);
    expect(parseNvidiaSmiQuery(text)).toMatchObject({ gpus: [], problems: [expect.any(String)] });
    expect(parseTopologyMatrix(text)).toMatchObject({ devices: [], problems: [expect.any(String)] });
    const list = parseNvidiaSmiList(text);
    expect(list.gpus).toEqual([]);
    expect(list.problems.length).toBeGreaterThan(0);
  });
});
