// Needs: shared data, prepared data
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { readSample, samplePath } from "./samples.ts";

let dir = "";
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "gpumesh-probe-"));
});
afterAll(() => rmSync(dir, { recursive: true }));

describe("gpumesh node probe", () => {
  it("prints the model of another machine from its files", () => {
    const { status, stdout } = probe(
      ["--nvidia-smi-xml", samplePath("xml/nvidia-k8stest-hw-qx-h100.xml")],
      ["--topo", samplePath("topo/hgx-h20-8gpu-8nic.txt")],
      ["--output", "json"],
    );
    const model = JSON.parse(stdout);
    expect(status).toBe(0);
    expect(model).toMatchObject({ driver: "580.105.08", problems: [] });
    expect(model.gpus).toHaveLength(8);
    expect(model.gpus[7]).toMatchObject({
      index: 7,
      uuid: "GPU-00000007-0000-0000-0000-000000000007",
      name: "NVIDIA H100 80GB HBM3",
      memoryMiB: 81559,
      pciBusId: "00000000:CA:00.0",
      mig: [],
      health: { verdict: "healthy", reasons: [] },
    });
    expect(model.links.gpu[0]).toEqual(["X", ...Array<string>(7).fill("NV18")]);
    expect(Object.keys(model.links.nic)).toHaveLength(8);
  });

  it("shows a machine with unhealthy GPUs to users, and exits with 0", () => {
    const { status, stdout } = probe(
      ["--nvidia-smi-xml", samplePath("xml/nvidia-k8stest-mock-qx-gb200-lost.xml")],
      ["--exit-code", "15"],
    );
    expect(status).toBe(0);
    expect(stdout).toMatch(/NVIDIA GB200 +- +unhealthy/);
    expect(stdout).toContain("GPU 1: the GPU is lost");
    expect(stdout).toContain("nvidia-smi exited 15");
  });

  it("reads a file that Windows wrote", () => {
    const file = join(dir, "utf-16.txt");
    const text = `\ufeff${readSample("topo/2gpu-nv2-spaces.txt").replaceAll("\n", "\r\n")}`;
    writeFileSync(file, text, "utf16le");
    const { stdout } = probe(["--topo", file, "--output", "json"]);
    expect(JSON.parse(stdout)).toMatchObject({
      links: {
        gpu: [
          ["X", "NV2"],
          ["NV2", "X"],
        ],
      },
      problems: [],
    });
  });

  it.each([
    ["a file that cannot be read", ["--list", "/missing/list.txt"], "/missing/list.txt"],
    ["an invalid exit code", ["--exit-code", "nine"], "0 to 255"],
  ])("refuses %s", (_, args, words) => {
    const { status, stdout, stderr } = probe(args);
    expect(status).not.toBe(0);
    expect(stdout).toBe("");
    expect(stderr).toContain(words);
  });
});

function probe(...args: readonly (readonly string[])[]) {
  const program = cliProgram;
  return spawnSync(process.execPath, [program, "node", "probe", ...args.flat()], { encoding: "utf8" });
}
