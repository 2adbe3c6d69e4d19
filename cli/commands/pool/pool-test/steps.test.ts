import { expect, it } from "vitest";
import type { Mesh } from "../../../client/client.ts";
import { describeReport, emptyReport } from "./report.ts";
import { checkIsolation, runSteps } from "./steps.ts";

interface Reply {
  readonly stdout?: string;
  /** Makes the command fail. */
  readonly stderr?: string;
  readonly hangs?: boolean;
}

const ANSWERS = {
  python: "python3",
  torch: "2.5",
  nccl: true,
  rdma: true,
  port: 1,
  bytes: 1e9,
  seconds: 0.1,
};

/** The report on nodes with two GPUs each, whose commands succeed unless `reply` says otherwise. */
async function tested(
  nodes: readonly string[],
  reply: (node: string, line: string) => Reply,
  steps = runSteps,
): Promise<string> {
  const ignore = (): void => undefined;
  const exec: Mesh["exec"] = (_, { node = "", commandLine, onOutput }) => {
    const { stdout = "", stderr = "", hangs = false } = reply(node, commandLine);
    for (const byte of Buffer.from(`${stdout}\npool-test: ${JSON.stringify(ANSWERS)}\n`))
      void onOutput("stdout", Uint8Array.of(byte));
    void onOutput("stderr", Buffer.from(stderr));
    const exit = hangs
      ? new Promise<never>(ignore)
      : Promise.resolve({ code: stderr === "" ? 0 : 1, reason: "" });
    return { exit, write: () => Promise.resolve(), end: ignore, resize: ignore, stop: ignore };
  };
  const report = emptyReport("h100");
  const { signal } = new AbortController();
  await steps(
    { mesh: { exec }, jobId: 1, stepMsMax: 10, signal, report, onOutput: ignore, progress: ignore },
    nodes.map((node) => ({ node, gpus: [`GPU-${node}0`, `GPU-${node}1`], interface: "eth0" })),
  );
  return describeReport(report).replaceAll(/ +/g, " ");
}

it.each([
  ["Channel 00/0 : 0[0] -> 2[0] [send] via NET/IB/3(1)/GDRDMA(PCI)/Shared", "NET/IB/GDRDMA"],
  ["Channel 00/0 : 0[0] -> 2[0] [receive] via NET/AWS Libfabric/0", "NET/AWS Libfabric"],
  ["Ring 00 : 0 -> 1 [send] via NET/Socket/0", "NET/Socket"],
  ["Channel 00/0 : 0[0] -> 1[1] via P2P/direct pointer", "P2P"],
  ["Channel 00 : 0[0] -> 1[1] via SHM/direct/direct", "SHM"],
  ["Ring 00 : 0[0] -> 1[1] via direct shared memory", "SHM"],
  ["Using network IB", "-"],
])("NCCL's line %s gives the transport %s", async (line, transport) => {
  const text = await tested(["a", "b"], () => ({ stdout: `a:7:9 [0] NCCL INFO ${line}` }));
  expect(text).toContain(`a + b nccl 15 GB/s (120 Gbit/s) ${transport}\n`);
  expect(text.includes("NCCL uses TCP although")).toBe(transport === "NET/Socket");
});

it("a pool of one node measures all-reduce between its GPUs", async () => {
  const text = await tested(["a"], () => ({}));
  expect(text).toContain("a nccl 10 GB/s");
  expect(text).toContain("passed: 1 of 1 node tested");
});

it.each<readonly [string, Reply, string]>([
  [
    "GPU-b1",
    { stderr: "RuntimeError: CUDA error: ECC\nFor debugging consider..." },
    "gpu: GPU-b1: RuntimeError: CUDA error: ECC",
  ],
  ["GPU-b0", { hangs: true }, "gpu: GPU-b0: no result within 0.01 s"],
  [
    "all-reduce",
    { stdout: "x NCCL WARN no space", stderr: "ncclSystemError: failed" },
    "all-reduce: NCCL WARN no space",
  ],
])("a failure of %s is named, and the other nodes go on", async (word, reply, message) => {
  const text = await tested(["a", "b", "c", "d"], (node, line) =>
    node === "b" && line.includes(word) ? reply : {},
  );
  expect(text.match(/FAILED.*/g)).toEqual([expect.stringContaining(`FAILED b at step ${message}`)]);
  expect(text).toContain("all 3 nodes nccl");
});

it("names the setting with which a pair works over TCP", async () => {
  let allReduces = 0;
  const text = await tested(["a", "b"], (_, line) =>
    line.includes("all-reduce") && ++allReduces > 2 && !line.includes("NCCL_IB_DISABLE=1")
      ? { stderr: "error 12" }
      : {},
  );
  expect(text).toMatch(/a and b work without RDMA.* NCCL_IB_DISABLE=1/);
});

it("names the node on which a job can open the GPUs of others", async () => {
  const reply = (node: string, line: string) => {
    const gpus = node === "b" && line.includes("env -u") ? [0, 1, 2] : [0, 1];
    return { stdout: `pool-test: ${JSON.stringify({ visible: gpus.map((gpu) => `GPU-${node}${gpu}`) })}` };
  };
  const text = await tested(["a", "b"], reply, (run, parts) => checkIsolation(run, parts, "index"));
  expect(text.match(/FAILED.*/g)).toEqual([
    expect.stringMatching(/^FAILED b .*GPU-b2 without CUDA_VISIBLE_DEVICES/),
  ]);
});
