import { totalmem } from "node:os";
import { describe, expect, it } from "vitest";
import { type GpuInventory, gpuInventoryOf, withMissing } from "./gpu-inventory.ts";
import { parseNvidiaSmiQuery } from "./nvidia-smi-parser/parse-query.ts";
import { sampleDocument, sampleUuid } from "./nvidia-smi-parser/testing/sample-document.ts";

describe("gpuInventoryOf", () => {
  it("lists unhealthy GPUs as unhealthy, and degraded ones as healthy with reasons", () => {
    const report = parseNvidiaSmiQuery(
      sampleDocument([
        { uuid: sampleUuid(0), pciBusId: "0000:01:00.0", elements: { gpu_recovery_action: "Reboot" } },
        { uuid: sampleUuid(1), pciBusId: "0000:02:00.0", elements: { fan_speed: "Unknown Error" } },
        { uuid: sampleUuid(2), pciBusId: "0000:03:00.0" },
      ]),
    );
    const { driver, gpus, problems } = gpuInventoryOf({ kind: "gpus", report });
    expect(driver).toBe("570.148.08");
    expect(gpus.map(({ uuid, healthy, reasons }) => [uuid, healthy, reasons.length])).toEqual([
      [sampleUuid(0), false, 1],
      [sampleUuid(1), true, 1],
      [sampleUuid(2), true, 0],
    ]);
    expect(gpus[2]).toEqual({
      uuid: sampleUuid(2),
      index: 2,
      name: "NVIDIA A100-SXM4-40GB",
      memoryMiB: 40960,
      pciBusId: "00000000:03:00.0",
      minorNumber: 0,
      healthy: true,
      reasons: [],
      withheld: null,
    });
    expect(problems).toEqual([]);
  });

  it("does not offer a GPU in MIG mode as a whole GPU", () => {
    const mig_mode = "<current_mig>Enabled</current_mig><pending_mig>Enabled</pending_mig>";
    const report = parseNvidiaSmiQuery(sampleDocument([{ elements: { mig_mode } }]));
    expect(gpuInventoryOf({ kind: "gpus", report }).gpus).toMatchObject([
      { healthy: false, reasons: [expect.stringContaining("MIG mode is on, but there are no MIG devices")] },
    ]);
  });

  it("reports a failure with its next step, and no problem if there is no GPU", () => {
    const none = { kind: "none", isInstalled: true, reason: "no devices", nextStep: "" } as const;
    expect(gpuInventoryOf(none)).toEqual({
      state: "none",
      driver: null,
      gpus: [],
      problems: [],
    });
    const failure = { kind: "failed", exitCode: 9, reason: "not loaded", nextStep: "load it" } as const;
    expect(gpuInventoryOf(failure).problems).toEqual(["GPUs are unavailable to jobs: not loaded; load it"]);
  });
});

describe("withMissing", () => {
  const gpu = (index: number) => ({
    uuid: sampleUuid(index),
    index,
    name: "T4",
    memoryMiB: 15360,
    pciBusId: `00000000:0${index}:00.0`,
    minorNumber: index,
    healthy: true,
    reasons: [],
    withheld: null,
  });
  const known = [gpu(0), gpu(1), gpu(2)];
  const told = (gpus: GpuInventory["gpus"]): GpuInventory => ({
    state: "read",
    driver: "1",
    gpus,
    problems: [],
  });

  it("changes nothing if nvidia-smi lists every GPU", () => {
    expect(withMissing(known, told(known))).toEqual(told(known));
  });

  it("keeps a missing GPU as unhealthy, and keeps the indexes of the others", () => {
    const { gpus } = withMissing(known, told([gpu(0), { ...gpu(2), index: 1 }]));
    expect(gpus).toEqual([
      gpu(0),
      { ...gpu(1), healthy: false, isLost: true, reasons: [expect.stringContaining("Xid 79")] },
      gpu(2),
    ]);
  });

  it("takes a missing nvidia-smi for no loss of a GPU", () => {
    const { gpus } = withMissing(known, { state: "absent", driver: null, gpus: [], problems: [] });
    expect(gpus).toEqual(
      known.map((one) => ({ ...one, healthy: false, reasons: [expect.stringContaining("is missing")] })),
    );
  });

  it("gives each GPU the reason why nvidia-smi gave no answer", () => {
    const failed: GpuInventory = { state: "failed", driver: null, gpus: [], problems: ["it hangs; reboot"] };
    const { gpus } = withMissing(known, failed);
    expect(gpus.map(({ healthy, reasons }) => [healthy, reasons])).toEqual(
      known.map(() => [false, ["it hangs; reboot"]]),
    );
  });
});

it.each([
  ["NVIDIA GB10", Math.floor(totalmem() / 2 ** 20)],
  ["NVIDIA GB200", null],
])("only a GPU with unified memory gets the machine's if it reports none: %s", (name, memoryMiB) => {
  const elements = { product_name: name, fb_memory_usage: "<total>N/A</total><used>N/A</used>" };
  const report = parseNvidiaSmiQuery(sampleDocument([{ elements }]));
  expect(gpuInventoryOf({ kind: "gpus", report }).gpus).toMatchObject([{ memoryMiB, healthy: true }]);
});
