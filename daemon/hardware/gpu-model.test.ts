import { describe, expect, it } from "vitest";
import { type Answers, gpuModelOf } from "./gpu-model.ts";
import { sampleDocument, sampleUuid } from "./nvidia-smi-parser/testing/sample-document.ts";
import type { CommandEnd } from "../../runtime/run-command.ts";

const nothing: Answers = { query: null, list: null, topology: null };
const list = [
  `GPU 0: A100 (UUID: ${sampleUuid(0)})`,
  `  MIG 3g.20gb Device 0: (UUID: MIG-${sampleUuid(0)}/9/0)`,
  `GPU 1: A100 (UUID: ${sampleUuid(1)})`,
].join("\n");
const matrix = [
  "\tGPU0\tGPU1\tNIC0\tNIC1\tCPU Affinity\tPower Shelf\tNUMA Affinity",
  "GPU0\t X \tNV12\tPIX\tSYS\t0-23\ta\t0",
  "GPU1\tNV12\t X \tSYS\tPXB\t24-47\tb\t1",
  "NIC0\tPIX\tSYS\t X \tSYS",
  "NIC1\tSYS\tPXB\tSYS\t X ",
  "",
  "NIC Legend:",
  "  NIC1: mlx5_3",
].join("\n");

describe("gpuModelOf", () => {
  it("combines the three answers", () => {
    const query = said(sampleDocument([{}, { uuid: sampleUuid(1), pciBusId: "0000:07:00.0" }]));
    const model = gpuModelOf({ query, list: said(list), topology: said(matrix) });
    expect(model).toMatchObject({
      driver: "570.148.08",
      links: {
        gpu: [
          ["X", "NV12"],
          ["NV12", "X"],
        ],
        nic: { NIC0: ["PIX", "SYS"], NIC1: ["SYS", "PXB"] },
      },
      problems: [],
    });
    expect(model.gpus).toMatchObject([
      {
        index: 0,
        uuid: sampleUuid(0),
        memoryMiB: 40960,
        mig: [{ uuid: `MIG-${sampleUuid(0)}/9/0`, gpuInstanceId: 9, memoryMiB: null }],
        health: { verdict: "healthy", reasons: [] },
        numaNode: 0,
        nearestNics: ["NIC0"],
      },
      { index: 1, uuid: sampleUuid(1), mig: [], numaNode: 1, nearestNics: ["mlx5_3"] },
    ]);
  });

  it("makes a model from each answer alone", () => {
    const unknown = { memoryMiB: null, pciBusId: null, health: { verdict: null, reasons: [] } };
    expect(gpuModelOf({ ...nothing, list: said(list) })).toMatchObject({
      driver: null,
      gpus: [
        { index: 0, uuid: sampleUuid(0), name: "A100", ...unknown },
        { index: 1, uuid: sampleUuid(1), name: "A100", ...unknown },
      ],
      links: { gpu: null, nic: null },
      problems: [],
    });
    expect(gpuModelOf({ ...nothing, topology: said(matrix) })).toMatchObject({
      gpus: [
        { index: 0, uuid: null, name: null, mig: null, ...unknown },
        { index: 1, uuid: null, name: null, mig: null, ...unknown },
      ],
      problems: [],
    });
  });

  it("falls back on the list if the query failed, and says so", () => {
    const query: CommandEnd = { kind: "exited", exitCode: 10, stdout: "", stderr: "Timeout" };
    const { gpus, problems } = gpuModelOf({ ...nothing, query, list: said(list) });
    expect(gpus.map(({ uuid }) => uuid)).toEqual([sampleUuid(0), sampleUuid(1)]);
    expect(problems).toEqual([expect.stringMatching(/exited 10.*Timeout; .*reboot the node/)]);
  });

  it("reports that a matrix belongs to another machine", () => {
    const model = gpuModelOf({ ...nothing, query: said(sampleDocument([{}])), topology: said(matrix) });
    expect(model.problems).toEqual([expect.stringContaining("lists 2 GPUs, but there are 1")]);
  });

  it.each<[string, CommandEnd, string]>([
    ["no nvidia-smi", { kind: "absent" }, "install the driver"],
    ["an nvidia-smi that finds nothing", said("No devices were found", 6), "lspci"],
    ["an nvidia-smi that hangs", { kind: "failed", reason: "it did not end" }, "reboot the node"],
    ["garbage", said("\u0000\u0001"), "by hand"],
  ])("reports %s as a problem with its next step", (_, query, step) => {
    const { gpus, problems } = gpuModelOf({ ...nothing, query });
    expect(gpus).toEqual([]);
    expect(problems).toEqual([expect.stringContaining(step)]);
  });
});

function said(stdout: string, exitCode = 0): CommandEnd {
  return { kind: "exited", exitCode, stdout, stderr: "" };
}
