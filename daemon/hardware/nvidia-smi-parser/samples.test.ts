import { describe, expect, it } from "vitest";
import { type GpuSample, healthDiffers, isComputing, sampleColumnsIn, sampleIn } from "./samples.ts";

const header =
  "uuid, utilization.gpu [%], memory.used [MiB], temperature.gpu, power.draw [W], " +
  "ecc.errors.uncorrected.volatile.total, clocks_event_reasons.active, gpu_recovery_action";
const columns = sampleColumnsIn(header) ?? [];
const row = "GPU-0123abcd, 100 %, 7484 MiB, 63, 144.97 W, 2, 0x00000000000000C8, None";
const sample: GpuSample = {
  uuid: "GPU-0123abcd",
  gpuPercent: 100,
  memoryPercent: null,
  memoryUsedMiB: 7484,
  temperatureC: 63,
  powerW: 144.97,
  powerLimitW: null,
  uncorrectableErrors: 2,
  slowdowns: ["hw_thermal_slowdown", "hw_power_brake_slowdown"],
  recoveryAction: "None",
  fault: null,
};

describe("sampleIn", () => {
  it("reads a row with the columns of its header", () => {
    expect(sampleIn(row, columns)).toEqual(sample);
    expect(sampleIn("63, GPU-0123abcd", ["temperature.gpu", "uuid"])).toMatchObject({
      temperatureC: 63,
      powerW: null,
    });
  });

  it("recognises a GPU that fails", () => {
    const lost = "GPU-0123abcd, [GPU is lost], [GPU is lost], [N/A], [N/A], [N/A], [N/A], [N/A]";
    expect(sampleIn(lost, columns)).toMatchObject({ fault: "GPU is lost", gpuPercent: null, slowdowns: [] });
  });

  it.each(["", header, "GPU is lost", "[GPU is lost], 0 %, 0, 0, 0, 0, 0, 0", "GPU-0123abcd, 7 %"])(
    "does not read %j as a row",
    (line) => expect(sampleIn(line, columns)).toBeNull(),
  );
});

describe("healthDiffers", () => {
  it("compares faults, errors and the driver's recovery action, not the load", () => {
    expect(healthDiffers(sample, { ...sample, gpuPercent: 0, temperatureC: 30, slowdowns: [] })).toBe(false);
    expect(healthDiffers(sample, { ...sample, uncorrectableErrors: 3 })).toBe(true);
    expect(healthDiffers(sample, { ...sample, recoveryAction: "Reset" })).toBe(true);
    expect(healthDiffers(sample, { ...sample, fault: "GPU is lost" })).toBe(true);
  });
});

it.each([
  ["100 %, 71.20 W, 400.00 W", false],
  ["0 %, 55.00 W, 400.00 W", false],
  ["100 %, 310.00 W, 400.00 W", true],
  ["100 %, 68.00 W, 70.00 W", true],
  ["15 %, 71.20 W, 400.00 W", true],
  ["100 %, 71.20 W, [N/A]", true],
  ["[N/A], 310.00 W, 400.00 W", true],
  ["[N/A], 55.00 W, 400.00 W", false],
])("a GPU at %s computes: %s", (cells, expected) => {
  const fields = ["uuid", "utilization.gpu", "power.draw", "power.limit"];
  const read = sampleIn(`GPU-00000000-0000-0000-0000-000000000001, ${cells}`, fields);
  expect(read && isComputing(read)).toBe(expected);
});

// Recorded on an H200 with driver 580.178.04.
it.each([
  ["has an idle process", "0 %, 0 %, 126.41 W", false],
  ["runs a kernel that spins", "100 %, 0 %, 126.62 W", false],
  ["waits in an all-reduce of NCCL", "100 %, 0 %, 126.32 W", false],
  ["trains a small LSTM", "57 %, 1 %, 146.57 W", true],
  ["trains that LSTM in a CUDA graph", "100 %, 1 %, 162.41 W", true],
  ["runs one narrow kernel after the other", "100 %, 1 %, 133.21 W", true],
])("a GPU of 700 W that %s, at %s, computes: %s", (_, cells, expected) => {
  const fields = ["uuid", "utilization.gpu", "utilization.memory", "power.draw", "power.limit"];
  const read = sampleIn(`GPU-0123abcd, ${cells}, 700.00 W`, fields);
  expect(read && isComputing(read)).toBe(expected);
});

it("memory traffic without a kernel, as for a display, is no work", () => {
  expect(isComputing({ ...sample, gpuPercent: 0, memoryPercent: 3 })).toBe(false);
});
