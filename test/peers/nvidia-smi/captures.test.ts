// Needs: shared data
import { describe, expect, it } from "vitest";
import { parseNvidiaSmiList } from "../../../daemon/hardware/nvidia-smi-parser/list.ts";
import { parseNvidiaSmiQuery } from "../../../daemon/hardware/nvidia-smi-parser/parse-query.ts";
import { parseTopologyMatrix } from "../../../daemon/hardware/nvidia-smi-parser/topology.ts";
import { readSample, samplesIn } from "./samples.ts";

const captures = samplesIn("captures");

describe.each(captures)("$file", ({ file }) => {
  const capture = readSample(file);
  const list = parseNvidiaSmiList(sectionOf(capture, "nvidia-smi -L"));

  it("lists the GPU and the MIG devices of the raw text", () => {
    const raw = sectionOf(capture, "nvidia-smi -L");
    expect(list.problems).toEqual([]);
    expect(list.gpus.map(({ uuid }) => uuid)).toEqual(raw.match(/GPU-[0-9a-f-]{36}/g));
    expect(list.gpus.map(({ name }) => name)).toEqual(raw.match(/(?<=^GPU \d+: ).+(?= \(UUID)/gm));
    const migs = list.gpus.flatMap(({ migDevices }) => migDevices);
    expect(migs.map(({ uuid }) => uuid)).toEqual(raw.match(/MIG-[0-9a-f-]{36}/g) ?? []);
    expect(migs.map(({ index }) => index)).toEqual(migs.map((_, i) => i));
  });

  it("was taken once idle and once under load, on one GPU", () => {
    const attached = [...capture.matchAll(/^Attached GPUs\s+: (\d+)$/gm)].map(([, count]) => Number(count));
    expect(attached).toEqual([1, 1]);
    expect(list.gpus).toHaveLength(1);
  });

  it("has a matrix with as many columns as the list has GPUs", () => {
    const { devices, links, problems } = parseTopologyMatrix(sectionOf(capture, "nvidia-smi topo -m"));
    expect(problems).toEqual([]);
    expect(devices.map(({ name, kind }) => [name, kind])).toEqual([["GPU0", "gpu"]]);
    expect(links).toEqual([[{ kind: "self" }]]);
    expect(devices[0]?.cpuAffinity).toMatch(/^0-\d+$/);
    expect(devices[0]?.numaNode).toBe(0);
  });

  it("has the plain text of a query, with the values of the raw text", () => {
    const raw = sectionOf(capture, "nvidia-smi -q");
    const valuesOf = (label: string): readonly string[] =>
      [...raw.matchAll(new RegExp(`^ +${label} +: (.*)$`, "gm"))].map(([, value = ""]) => value);
    const [gpu, ...others] = parseNvidiaSmiQuery(raw).gpus;
    expect(others).toEqual([]);
    expect([gpu?.uuid]).toEqual(valuesOf("GPU UUID"));
    expect([gpu?.name]).toEqual(valuesOf("Product Name"));
    expect([gpu?.pciBusId]).toEqual(valuesOf("Bus Id"));
    expect([`${gpu?.temperature.gpuC} C`]).toEqual(valuesOf("GPU Current Temp"));
    expect(gpu?.mig.devices.map(({ gpuInstanceId }) => String(gpuInstanceId))).toEqual(
      valuesOf("GPU Instance ID"),
    );
    const totals = [...raw.matchAll(/FB Memory Usage\n +Total +: (\d+) MiB/g)].map(([, total]) =>
      Number(total),
    );
    expect([...(gpu?.mig.devices ?? []), gpu].map((part) => part?.memoryMiB)).toEqual(totals);
    expect(gpu?.processes.map(({ pid }) => String(pid))).toEqual(valuesOf("Process ID"));
    expect(gpu?.processes.map(({ name }) => name)).toEqual(valuesOf("Name"));
    expect(gpu?.health).toEqual({ verdict: "healthy", reasons: [] });
  });

  it("can be read as a whole, and then gives its last query", () => {
    const { gpus, problems } = parseNvidiaSmiQuery(capture);
    expect(gpus).toHaveLength(1);
    expect(gpus[0]?.processes.length).toBeGreaterThan(0);
    expect(problems).toEqual([]);
  });
});

describe("the captures", () => {
  it("are six, one of them with MIG devices of three sizes", () => {
    expect(captures).toHaveLength(6);
    const mig = captures.find(({ file }) => file.includes("h100-mig"));
    const list = parseNvidiaSmiList(sectionOf(readSample(mig?.file ?? ""), "nvidia-smi -L"));
    expect(list.gpus[0]?.migDevices.map(({ profile }) => profile)).toEqual([
      "3g.40gb",
      "2g.20gb",
      "1g.10gb",
      "1g.10gb",
    ]);
  });
});

/** The output of one command in a capture. Each section begins with `# $ COMMAND` and a line of `#`. */
function sectionOf(capture: string, command: string): string {
  const heading = `# $ ${command}\n`;
  const start = capture.indexOf(heading);
  if (start === -1) throw new Error(`the capture has no section of ${command}`);
  const body = capture.slice(capture.indexOf("\n", start + heading.length) + 1);
  return body.slice(0, body.search(/^#{20}/m));
}
